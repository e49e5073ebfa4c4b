using System;
using System.Collections.Generic;
using System.Formats.Asn1;
using System.Linq;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Testbed.Node.Settings;

namespace Testbed.Net;

/// <summary>
/// One immutable version of the TLS settings of a listener or a client, with its loaded certificates.
/// </summary>
internal sealed class TlsSettings
{
    private const X509ChainStatusFlags WithoutRoot =
        X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    private const string ClientUsage = "1.3.6.1.5.5.7.3.2";

    private readonly X509Certificate2Collection? _trusted;
    private readonly RevokedCertificates _revoked;
    private readonly SslProtocols _protocols;
    private readonly CipherSuitesPolicy? _ciphers;
    private readonly PrincipalRules _rules;
    private readonly string _clientAuth;
    private readonly bool _checksHostName;
    private readonly bool _mayChangeSubject;
    private readonly bool _mayDropHosts;

    /// <exception cref="SecuritySettingException">A setting or a file cannot be used.</exception>
    public TlsSettings(SecuritySource settings, bool isServer)
    {
        if (OpenSsl.Problem is { } problem)
        {
            throw new SecuritySettingException(problem);
        }
        settings.RefusePlugins(
            "ssl.engine.factory.class", "ssl.trustmanager.algorithm", "ssl.provider", "security.providers");
        _clientAuth = settings["ssl.client.auth"]?.ToLowerInvariant() ?? "none";
        _trusted = KeyStores.Trusted(settings);
        Identity = KeyStores.Identity(settings, isServer && _clientAuth != "none" ? _trusted : null);
        _rules = new PrincipalRules(settings[PrincipalRules.Setting] ?? "DEFAULT");
        if (_clientAuth is not ("none" or "requested" or "required"))
        {
            throw new SecuritySettingException(
                $"ssl.client.auth={_clientAuth}: allowed are none, requested and required");
        }
        if (isServer && _clientAuth != "none" && _trusted is null)
        {
            throw new SecuritySettingException(
                $"ssl.client.auth={_clientAuth} needs {KeyStores.TruststoreFile}, "
                + "or else each public authority could issue a certificate for any of your users");
        }
        _revoked = new RevokedCertificates(settings);
        _checksHostName = settings["ssl.endpoint.identification.algorithm"] is not (null or "none");
        _mayChangeSubject = settings["ssl.allow.dn.changes"]?.ToLowerInvariant() is "true";
        _mayDropHosts = settings["ssl.allow.san.changes"]?.ToLowerInvariant() is "true";

        // Java lists this signal among its suites. OpenSSL sends it by itself.
        var named = settings.List("ssl.cipher.suites")
            .Where(static name => name != "TLS_EMPTY_RENEGOTIATION_INFO_SCSV").Select(SuiteOf).ToArray();
        var suites =
            named.Where(static it => !$"{it}".StartsWith("TLS_DH", StringComparison.Ordinal)).ToArray();
        if (named.Length > 0 && suites.Length == 0)
        {
            throw new SecuritySettingException(
                "ssl.cipher.suites has only DHE suites, which are not offered; use their ECDHE forms");
        }
        _protocols = ProtocolsOf(settings.List("ssl.enabled.protocols"), suites);
        if (OperatingSystem.IsMacOS() && _protocols == SslProtocols.Tls13)
        {
            throw new SecuritySettingException(
                "TLSv1.3 is not available on macOS; allow TLSv1.2 in ssl.enabled.protocols and "
                + "ssl.cipher.suites");
        }
        if (suites.Length > 0)
        {
            _ciphers = !OperatingSystem.IsWindows() && !OperatingSystem.IsAndroid()
                ? new CipherSuitesPolicy(suites)
                : throw new SecuritySettingException(
                    "ssl.cipher.suites cannot be applied on Windows, which chooses the suites for the whole "
                    + "machine; remove the setting");
        }
    }

    /// <summary>The own certificate; null for a client without a keystore.</summary>
    public SslStreamCertificateContext? Identity { get; }

    /// <summary>When the last certificate of the own chain becomes valid, in UTC.</summary>
    public DateTime? ValidFrom => Identity?.IntermediateCertificates.Append(Identity.TargetCertificate)
        .Max(static it => it.NotBefore.ToUniversalTime());

    /// <summary>The certificate of the own chain that ends first.</summary>
    public X509Certificate2? FirstToEnd => Identity?.IntermediateCertificates
        .Prepend(Identity.TargetCertificate).MinBy(static it => it.NotAfter);

    /// <summary>Why peers reject the dates of the own chain now; otherwise null.</summary>
    public string? DateProblem => HasExpired ? "has expired"
        : ValidFrom > DateTime.UtcNow ? $"is not valid before {ValidFrom:u}"
        : null;

    public bool HasExpired => FirstToEnd is { } first && CertificateTroubles.HasEnded(first, DateTime.UtcNow);

    public bool NeedsCertificate => _clientAuth == "required";

    public SslServerAuthenticationOptions ForServer(TlsPeer peer)
    {
        peer.NeedsCertificate = NeedsCertificate && !peer.MayBeAnonymous;
        return new()
        {
            ServerCertificateContext = Identity,
            EnabledSslProtocols = _protocols,
            CipherSuitesPolicy = _ciphers,
            AllowRenegotiation = false,
            // A resumed session has the client's certificate without its chain, so its check would fail.
            AllowTlsResume = _clientAuth == "none",
            ClientCertificateRequired = _clientAuth != "none",
            CertificateChainPolicy = ChainPolicy(),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            {
                peer.Problem = CheckClient(certificate as X509Certificate2, chain, peer);
                peer.IsAlerted = OperatingSystem.IsLinux() && certificate is not null;
                return peer.Problem is null;
            },
        };
    }

    public SslClientAuthenticationOptions ForClient(string host, TlsPeer peer) => new()
    {
        TargetHost = host,
        ClientCertificateContext = Identity,
        EnabledSslProtocols = _protocols,
        CipherSuitesPolicy = _ciphers,
        AllowRenegotiation = false,
        AllowTlsResume = false,
        CertificateChainPolicy = ChainPolicy(),
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            (peer.Problem = CheckServer(certificate as X509Certificate2, chain, host, errors)) is null,
    };

    /// <summary>
    /// Returns why a node with the same settings would reject the own certificate, or null.
    /// </summary>
    public string? CheckIdentity(bool isServer)
    {
        if (Identity is not { TargetCertificate: var own })
        {
            return null;
        }
        using var asServer = ChainOf(own, [.. Identity.IntermediateCertificates], ServerUsage);
        using var asClient = ChainOf(own, [.. Identity.IntermediateCertificates], ClientUsage);
        return (isServer ? CheckChain(own, asServer) : null)
            ?? (isServer && _clientAuth == "none" ? null : CheckClientChain(own, asClient));
    }

    /// <summary>Returns a host that only the previous certificate names, or null.</summary>
    public string? LostHost(TlsSettings previous)
    {
        if (_mayDropHosts || (Identity, previous.Identity) is not ({ } now, { } before))
        {
            return null;
        }
        return HostsOf(before.TargetCertificate).Except(HostsOf(now.TargetCertificate))
            .FirstOrDefault(host => !CertificateNames.Covers(now.TargetCertificate, host));
    }

    /// <summary>Whether a client with the same settings would reject the own certificate there.</summary>
    public bool LacksHost(string host) =>
        _checksHostName && Identity is { } own && CertificateNames.Lacks(own.TargetCertificate, host);

    /// <summary>Returns the previous certificate's subject if it must stay and does not, or null.</summary>
    public string? LostSubject(TlsSettings previous) =>
        !_mayChangeSubject && previous.Identity?.TargetCertificate.Subject is { } subject
            && subject != Identity?.TargetCertificate.Subject
            ? subject
            : null;

    private static IEnumerable<string> HostsOf(X509Certificate2 certificate) =>
        CertificateNames.AlternativeNames(certificate)
        ?? [certificate.GetNameInfo(X509NameType.DnsName, forIssuer: false)];

    /// <summary>Leaves out a version without a cipher suite, or else every handshake would fail.</summary>
    private static SslProtocols ProtocolsOf(string[] names, TlsCipherSuite[] suites)
    {
        var enabled = Enabled("TLSv1.2", SslProtocols.Tls12) | Enabled("TLSv1.3", SslProtocols.Tls13);
        if (enabled == SslProtocols.None)
        {
            throw new SecuritySettingException(
                "ssl.enabled.protocols must have TLSv1.2 or TLSv1.3, and ssl.cipher.suites must be empty or "
                + "have a suite of that version; older versions are not offered");
        }
        return enabled;

        SslProtocols Enabled(string name, SslProtocols version) =>
            (names.Length == 0 || names.Contains(name))
            && (suites.Length == 0 || suites.Any(suite => VersionOf(suite) == version))
                ? version
                : SslProtocols.None;
    }

    private static SslProtocols VersionOf(TlsCipherSuite suite) =>
        suite is >= TlsCipherSuite.TLS_AES_128_GCM_SHA256 and <= TlsCipherSuite.TLS_AES_128_CCM_8_SHA256
            ? SslProtocols.Tls13
            : SslProtocols.Tls12;

    private static TlsCipherSuite SuiteOf(string name) => Enum.TryParse<TlsCipherSuite>(name, out var suite)
        ? suite
        : throw new SecuritySettingException(
            $"ssl.cipher.suites has {name}; use names such as TLS_AES_128_GCM_SHA256");

    /// <summary>
    /// Nothing is downloaded, because a peer must not make the shard's thread wait for a URL.
    /// </summary>
    private X509ChainPolicy ChainPolicy()
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            TrustMode = _trusted is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
        };
        policy.CustomTrustStore.AddRange(_trusted ?? []);
        return policy;
    }

    private X509Chain ChainOf(
        X509Certificate2 certificate, X509Certificate2Collection intermediates, string usage)
    {
        var chain = new X509Chain { ChainPolicy = ChainPolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(usage));
        _ = chain.Build(certificate);
        return chain;
    }

    private string? CheckServer(
        X509Certificate2? certificate, X509Chain? chain, string host, SslPolicyErrors errors)
    {
        if (certificate is null)
        {
            return "the server has no certificate";
        }
        var isOfOtherHost = _checksHostName && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
        return CheckChain(certificate, chain!) ?? (isOfOtherHost
            ? $"the certificate of {CertificateNames.Of(certificate)} does not name {host}; "
                + CertificateNames.Advice(certificate)
            : null);
    }

    private string? CheckClient(X509Certificate2? certificate, X509Chain? chain, TlsPeer peer)
    {
        if (certificate is null)
        {
            return peer.NeedsCertificate ? TlsPeer.NoCertificate : null;
        }
        if (CheckClientChain(certificate, chain!) is { } problem)
        {
            return problem;
        }
        try
        {
            var subject = PrincipalRules.Format(certificate.SubjectName);
            peer.Name = _rules.Apply(subject);
            return peer.Name is null
                ? $"none of ssl.principal.mapping.rules matches {subject}"
                : ListenerSecurity.UserProblem(peer.Name);
        }
        catch (Exception error) when (
            error is AsnContentException or ArgumentException or RegexMatchTimeoutException)
        {
            return "the subject of the client's certificate cannot be read";
        }
    }

    /// <summary>
    /// A chain needs no root if the truststore has one of its certificates. Unlike in Java, the dates and key
    /// usages of all its certificates count.
    /// </summary>
    private X509ChainStatusFlags FlawsOf(X509Chain chain)
    {
        var flaws =
            chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, one) => all | one.Status);
        return chain.ChainElements.Any(element => IsTrusted(element.Certificate))
            ? flaws & ~WithoutRoot
            : flaws;
    }

    private string? CheckClientChain(X509Certificate2 certificate, X509Chain chain) =>
        certificate.Extensions.OfType<X509KeyUsageExtension>()
            .Any(static one => !one.KeyUsages.HasFlag(X509KeyUsageFlags.DigitalSignature))
            ? $"the certificate of {CertificateNames.Of(certificate)} lacks the key usage digitalSignature"
            : CheckChain(certificate, chain);

    private string? CheckChain(X509Certificate2 certificate, X509Chain chain)
    {
        if (chain.ChainElements.FirstOrDefault(it => _revoked.Has(it.Certificate)) is { } revoked)
        {
            return $"the certificate of {CertificateNames.Of(revoked.Certificate)} has been revoked";
        }
        var flaws = FlawsOf(chain);
        if (flaws == X509ChainStatusFlags.NoError)
        {
            return WeaknessOf(chain);
        }
        var own = $"the certificate of {CertificateNames.Of(certificate)}";
        if ((flaws & WithoutRoot) != X509ChainStatusFlags.NoError)
        {
            return $"{own} is signed by {certificate.Issuer}, which is not in the truststore "
                + $"({KeyStores.TruststoreFile})";
        }
        if (flaws.HasFlag(X509ChainStatusFlags.NotValidForUsage))
        {
            return $"{own} has the wrong extended key usage; a server needs serverAuth, and a client "
                + "clientAuth";
        }
        return flaws.HasFlag(X509ChainStatusFlags.NotTimeValid)
            ? $"{own} or of its issuer has expired or is not valid yet; its own lasts from "
                + $"{certificate.NotBefore.ToUniversalTime():u} to {certificate.NotAfter.ToUniversalTime():u}"
            : $"{own} is invalid: {flaws}";
    }

    private string? WeaknessOf(X509Chain chain)
    {
        foreach (var (index, certificate) in chain.ChainElements.Select(static it => it.Certificate).Index())
        {
            var isAnchor = IsTrusted(certificate) || index == chain.ChainElements.Count - 1;
            if (CertificateStrength.Weakness(certificate, isAnchor) is { } weakness)
            {
                return $"the certificate of {CertificateNames.Of(certificate)} {weakness}";
            }
            if (isAnchor)
            {
                break;
            }
        }
        return null;
    }

    private bool IsTrusted(X509Certificate2 certificate) =>
        _trusted?.Any(one => one.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span)) == true;
}
