using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Node.Serving;

namespace Testbed.Net;

/// <summary>
/// Encrypts the connections of one listener or client. New connections use a keystore or truststore file as
/// soon as it has changed, and open connections are not affected. Several shards may share one layer.
/// </summary>
internal sealed class TlsLayer : ITlsLayer
{
    private const int RsaBitsMin = 2_048;

    private readonly Lock _lock = new();
    private readonly bool _isServer;
    private SecuritySource _source;
    private TlsSettings _settings;
    private byte[] _files;        // the content that was last loaded, or that failed to load
    private long _checkedAtMs;
    private string? _reloadProblem;    // why the changed files were not loaded
    private DateTime? _retryAt;   // when the refused certificate in the files becomes valid
    private List<TlsConnection>? _early = [];    // accepted while the node starts; null afterwards

    public TlsLayer(SecuritySource source, bool isServer)
    {
        (_source, _isServer) = (source, isServer);
        (_files, _settings) = (ReadFiles(source), Load(source));
    }

    /// <summary>Names the layer in reports, such as "listener INTERNAL".</summary>
    public string Owner { get; init; } = "a client";

    /// <summary>True if the cluster's nodes connect to each other through this layer.</summary>
    public bool IsBetweenNodes { get; init; }

    public bool NeedsCertificate => _settings.NeedsCertificate;

    /// <summary>Null unless the current certificate has expired or is not valid yet.</summary>
    public CertificateOutOfDate? OutOfDate => _settings.DateProblem is { } flaw ? new(Owner, flaw) : null;

    /// <summary>The settings in use, without a check of their files.</summary>
    public TlsSettings Loaded => _settings;

    public bool LacksHost(string host) => _settings.LacksHost(host);

    /// <summary>Reads the settings and their files. Throws <see cref="SecuritySettingException"/>.</summary>
    public TlsSettings Load(SecuritySource source) => Tried(new TlsSettings(source, _isServer));

    /// <summary>
    /// Like <see cref="Load"/>, but refuses a change that would make working handshakes fail.
    /// </summary>
    public TlsSettings LoadSuccessor(SecuritySource source) => Successor(new TlsSettings(source, _isServer));

    /// <summary>
    /// Applies dynamic settings on the node's shard. A starting node learns them after it has begun to
    /// listen, so it closes the connections that only the static settings have admitted.
    /// </summary>
    public void Replace(SecuritySource source, TlsSettings loaded)
    {
        lock (_lock)
        {
            (_source, _settings, _reloadProblem) = (source, loaded, null);
        }
        _early?.FindAll(static it => !it.IsGone).ForEach(static it => it.Close(CloseReason.Local));
    }

    public void OnStarted() => _early = null;

    /// <summary>Returns a client that always trusts what this layer trusts.</summary>
    public ITlsLayer AsClient(bool hasIdentity, Action<SecurityReloaded> report) => new ClientView(host =>
        (stream, peer) =>
        {
            var options = Current(report).ForClient(host, peer);
            options.ClientCertificateContext = hasIdentity ? options.ClientCertificateContext : null;
            return stream.AuthenticateAsClientAsync(options);
        });

    /// <summary>Returns the settings for a new connection, after checking the files for changes.</summary>
    public TlsSettings Current(Action<SecurityReloaded> report)
    {
        lock (_lock)
        {
            if (Environment.TickCount64 - _checkedAtMs >= NetLimits.KeystoreCheckMs)
            {
                _checkedAtMs = Environment.TickCount64;
                ReloadIfChanged(report);
            }
            return _settings;
        }
    }

    /// <summary>Reads no file, so the shard may call it for each status.</summary>
    public IEnumerable<NodeTrouble> Troubles()
    {
        if ((_isServer || NeedsCertificate)
            && CertificateTroubles.Of(Owner, _settings, IsBetweenNodes, DateTime.UtcNow) is { } dates)
        {
            yield return dates;
        }
        if (_reloadProblem is { } problem)
        {
            var words = $"{Owner} keeps its earlier certificates: {problem.TrimEnd('.')}";
            yield return new(NodeTrouble.TaskStopped, Owner, words, "Repair the file");
        }
    }

    public IConnectionHost Accepting(IShard shard, IConnectionHost host) => new Host(
        (ShardHost)shard,
        host,
        (stream, peer) => stream.AuthenticateAsServerAsync(Current(shard).ForServer(peer)),
        accepted =>
        {
            _early?.RemoveAll(static it => it.IsGone);
            _early?.Add(accepted);
        });

    public IConnectionHost Connecting(IShard shard, IConnectionHost host, NetworkAddress to) => new Host(
        (ShardHost)shard,
        host,
        (stream, peer) => stream.AuthenticateAsClientAsync(Current(shard).ForClient(to.Host, peer)));

    private static bool HasShortKey(TlsSettings settings)
    {
        using var key = settings.Identity?.TargetCertificate.GetRSAPublicKey();
        return key?.KeySize < RsaBitsMin;
    }

    private static byte[] ReadFiles(SecuritySource source) =>
    [
        .. source.File(KeyStores.KeystoreFile) ?? [], .. source.File(KeyStores.TruststoreFile) ?? [],
        .. source.File(RevokedCertificates.Setting) ?? [],
    ];

    private TlsSettings Tried(TlsSettings loaded) =>
        !_isServer ? loaded
        : loaded.Identity is null ? throw new SecuritySettingException(
            $"TLS needs a certificate; set {KeyStores.KeystoreFile} to a PEM, PKCS#12 or JKS file")
        : TrialHandshake.Succeeds(loaded) ? loaded
        : throw new SecuritySettingException(
            $"no handshake is possible with this key and ssl.cipher.suites. Use an RSA key of {RsaBitsMin} "
                + "bits or more, or an EC key on P-256, P-384 or P-521, and current suites for that key. The "
                + "certificate must not be signed with SHA-1");

    private TlsSettings Successor(TlsSettings loaded)
    {
        try
        {
            return (loaded.Identity is not null || !_isServer) && Objection(loaded) is { } objection
                ? throw new SecuritySettingException(objection)
                : Tried(loaded);
        }
        catch (CryptographicException error)
        {
            throw new SecuritySettingException($"the certificate cannot be read: {error.Message}");
        }
    }

    private string? Objection(TlsSettings next)
    {
        if (next.ValidFrom > DateTime.UtcNow && next.ValidFrom != _settings.ValidFrom)
        {
            return $"the new certificate is not valid before {next.ValidFrom:u}";
        }
        if (HasShortKey(next) && !HasShortKey(_settings))
        {
            return $"the RSA key is too short; use at least {RsaBitsMin} bits";
        }
        if (_isServer && next.LostHost(_settings) is { } host)
        {
            return $"{(IsBetweenNodes ? "the other nodes" : "clients")} would reject the new certificate if "
                + $"they connect to {host}, which it does not name. To drop a name, restart the node, or "
                + "start it with ssl.allow.san.changes=true";
        }
        var problem = IsBetweenNodes && _settings.CheckIdentity(_isServer) is null
            ? next.CheckIdentity(_isServer)
            : null;
        return problem is not null ? $"the other nodes would reject this one, because {problem}"
            : IsBetweenNodes && next.LostSubject(_settings) is { } subject
                ? $"the other nodes would reject this one if they know it by its old subject {subject}. To "
                    + "change the subject, restart the node, or start it with ssl.allow.dn.changes=true"
            : next.HasExpired && !_settings.HasExpired ? "the new certificate has expired"
            : null;
    }

    private TlsSettings Current(IShard shard) => Current(reloaded => shard.Trace.Emit(reloaded));

    private void ReloadIfChanged(Action<SecurityReloaded> report)
    {
        var (before, now) = (_files, DateTime.UtcNow);
        var isDue = _retryAt <= now;
        _retryAt = isDue ? null : _retryAt;
        try
        {
            _files = [];
            _files = ReadFiles(_source);
            if (isDue || !_files.SequenceEqual(before))
            {
                var loaded = new TlsSettings(_source, _isServer);
                _retryAt = loaded.ValidFrom > now ? loaded.ValidFrom : null;
                _settings = Successor(loaded);
                _reloadProblem = null;
                report(new SecurityReloaded(null) { Owner = Owner });
            }
        }
        catch (SecuritySettingException error)
        {
            if (isDue || !_files.SequenceEqual(before))
            {
                _reloadProblem = error.Message;
                report(new SecurityReloaded(error.Message) { Owner = Owner });
            }
        }
    }

    private sealed class ClientView(Func<string, Func<SslStream, TlsPeer, Task>> handshakeWith) : ITlsLayer
    {
        public IConnectionHost Accepting(IShard shard, IConnectionHost host) =>
            throw new InvariantException("a client accepts no connections");

        public IConnectionHost Connecting(IShard shard, IConnectionHost host, NetworkAddress to) =>
            new Host((ShardHost)shard, host, handshakeWith(to.Host));
    }

    private sealed class Host(
        ShardHost shard,
        IConnectionHost engine,
        Func<SslStream, TlsPeer, Task> handshake,
        Action<TlsConnection>? onOpened = null) : IConnectionHost
    {
        bool IConnectionHost.IsForNodes => engine.IsForNodes;

        public IConnectionSink OnOpened(IConnection connection, long token)
        {
            var encrypted = new TlsConnection(shard, connection, handshake) { Host = engine };
            encrypted.Start(engine.OnOpened(encrypted, token));
            onOpened?.Invoke(encrypted);
            return encrypted;
        }

        public void OnConnectFailed(long token, CloseReason reason) => engine.OnConnectFailed(token, reason);
    }
}

/// <summary>
/// Trace event: keystores or the keys of an OAuth provider were loaded again. After a
/// <paramref name="Problem"/>, the previous ones stay in use.
/// </summary>
internal readonly record struct SecurityReloaded(string? Problem) : ITraceEvent
{
    public string Name => "security-reloaded";

    /// <summary>The user of the changed keystore files, such as "listener INTERNAL".</summary>
    public string? Owner { get; init; }

    public void Describe(ITraceFields fields) => fields.Add("problem", Problem ?? "");
}

/// <summary>Trace event: a node starts with a certificate that has expired or is not valid yet.</summary>
internal readonly record struct CertificateOutOfDate(string Owner, string Problem) : ITraceEvent
{
    public string Name => "certificate-out-of-date";

    public void Describe(ITraceFields fields)
    {
        fields.Add("owner", Owner);
        fields.Add("problem", Problem);
    }
}

/// <summary>Trace event: a node has started with a certificate that lacks its advertised host.</summary>
internal readonly record struct CertificateLacksHost(string Owner, string Host) : ITraceEvent
{
    public string Name => "certificate-lacks-host";

    public void Describe(ITraceFields fields)
    {
        fields.Add("owner", Owner);
        fields.Add("host", Host);
    }
}
