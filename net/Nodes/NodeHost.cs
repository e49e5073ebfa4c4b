using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net.Security;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node;
using Testbed.Node.Authorization;
using Testbed.Node.Registry;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Net;

/// <summary>
/// Runs a complete node in this process. Ports are bound and directories are locked before any data is
/// written, so a start that fails at these steps leaves the disk unchanged.
/// </summary>
public sealed class NodeHost : IAsyncDisposable
{
    private static readonly TimeSpan DirectoryCheckPause = TimeSpan.FromSeconds(5);

    private readonly NodeSettings _settings;
    private readonly IReadOnlyList<string> _logDirectories;    // only the usable directories
    private readonly IReadOnlyList<DirectoryStatus> _refused;  // the others, which the engine never sees
    private readonly ShardHost _shard;
    private readonly SecurityProvider _security;
    private readonly HostedStore? _store;
    private readonly DirectoryClaims _claims = new();
    private readonly TaskCompletionSource<string> _mustEnd =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Testbed.Node.Node? _node;
    private bool _isFailureTemporary;

    private NodeHost(NodeSettings settings, DirectoryPreflight directories, ShardOptions options)
    {
        var trace = options.Trace;
        _settings = settings;
        _logDirectories = directories.Usable;
        _refused = [.. directories.Refused.Select(static it => new DirectoryStatus(it.Key, it.Value))];
        _shard = new ShardHost(options with
        {
            LogDirectories = _logDirectories,
            UsesPipelines = settings.Values.Text(BrokerSettingTable.SocketTransport) == "pipelines",
        });
        _security =
            new SecurityProvider(problem => _shard.Post(() => trace.Emit(new SecurityReloaded(problem))));
        NextStart = new NextStartReader(_shard, settings, _security);
        _store = StoreUrlOf(settings) is { } url
            ? HostedStore.Open(_shard, new(url, settings.Values) { MaintainsFolder = true }, options.OpenS3)
            : null;
    }

    public string ClusterId => _node!.ClusterId;

    /// <summary>The port that each listener actually bound, in the order of the settings.</summary>
    public IReadOnlyList<int> Ports => _node!.Ports;

    /// <summary>
    /// Completes with the reason when the node cannot continue, for example because another process has
    /// taken its id. The caller must then dispose the host. Never completes after a normal stop.
    /// </summary>
    public Task<string> Failure => _mustEnd.Task;

    internal NextStartReader NextStart { get; }

    /// <inheritdoc cref="ShardHost.ReadLoads"/>
    internal List<ShardLoad> ShardLoads => _shard.ReadLoads();

    /// <summary>Runs one decision of the registry at a time, which bounds the memory of parsers.</summary>
    private TaskFactory Parsing => field ??= new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);

    /// <summary>
    /// Starts a node and waits until it serves requests. The result contains the node, or an error message
    /// that names the setting and the fix.
    /// </summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="trace">Receives the node's trace events.</param>
    /// <param name="stop">
    /// Cancels the start, which can otherwise wait for the cluster indefinitely. The result then contains
    /// neither a node nor an error, and data already written remains on disk.
    /// </param>
    public static Task<NodeStart> Start(
        NodeSettings settings, ITrace trace, CancellationToken stop = default) =>
        StartObserved(settings, trace, static _ => null, stop);

    /// <summary>Like <see cref="Start"/>, but shows the node to monitoring while it starts.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="trace">Receives the node's trace events.</param>
    /// <param name="onListening">
    /// Called when the ports are bound, before the node waits for its cluster. Returns an error message that
    /// ends the start, or null.
    /// </param>
    /// <param name="stop">Cancels the start.</param>
    public static Task<NodeStart> StartObserved(
        NodeSettings settings, ITrace trace, Func<NodeHost, string?> onListening, CancellationToken stop) =>
        StartOn(new() { Id = new ShardId(settings.NodeId, 0), Trace = trace }, settings, onListening, stop);

    internal static async Task<NodeStart> StartOn(
        ShardOptions shard,
        NodeSettings settings,
        Func<NodeHost, string?> onListening,
        CancellationToken stop)
    {
        // The node's threads inherit this culture. The caller keeps its own, because this method is async.
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        if (StoreUrlOf(settings) is { Bucket: not null } && shard.OpenS3 is null)
        {
            return new NodeStart(null, HostedStore.NoS3);
        }
        var preflight = new DirectoryPreflight(settings);
        if (preflight.Run() is { } found)
        {
            return new NodeStart(null, found);
        }
        foreach (var (directory, reason) in preflight.Refused)
        {
            shard.Trace.Emit(new LogDirectoryFailed(directory, reason));
        }
        var host = new NodeHost(settings, preflight, shard);
        var beginning = host.Begin(onListening);
        var stopping = Task.Delay(Timeout.Infinite, stop);
        if (await Task.WhenAny(beginning, stopping).ConfigureAwait(false) == stopping)
        {
            await host.Stop().ConfigureAwait(false);
            host._claims.Release();
            return default;
        }
        var problem = await beginning.ConfigureAwait(false);
        if (problem is not null)
        {
            await host.Stop().ConfigureAwait(false);
            host._claims.Undo();
            return new NodeStart(null, problem) { IsTemporary = host._isFailureTemporary };
        }
        return new NodeStart(host, null);
    }

    /// <summary>Returns the node's state, or null once the node has stopped. Thread-safe.</summary>
    /// <param name="isComplete">False to leave out the replicas and the groups.</param>
    public Task<NodeStatus?> Describe(bool isComplete) =>
        Ask<NodeStatus?>(reply => _ = Describe(isComplete, reply));

    /// <summary>Keeps the node from using this many more of the process's last file descriptors.</summary>
    public void ReserveDescriptors(int count) => _shard.Descriptors.Reserved = count;

    /// <summary>
    /// Returns the options for another server that uses a TLS listener's current certificate, and checks
    /// clients as that listener does. Thread-safe.
    /// </summary>
    public SslServerAuthenticationOptions ServerOptionsOf(ListenerSecurity listener) =>
        ServerOptionsOf(listener, new TlsPeer());

    /// <summary>
    /// Stops the node cleanly and releases its ports and directories. Waits for disk I/O without a timeout,
    /// but for free file descriptors only for a limited time.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _shard.Post(() => _ = Close(closed));
        await Task.WhenAny(closed.Task, _shard.Completion).ConfigureAwait(false);
        await Stop().ConfigureAwait(false);
        _claims.Release();
    }

    /// <summary>
    /// Stops the node as kill -9 would: without a controlled shutdown and without a flush. Its ports and
    /// directories are free afterwards. End a <see cref="Pause"/> first.
    /// </summary>
    public async Task Kill()
    {
        await Stop().ConfigureAwait(false);
        _claims.Release();
    }

    /// <summary>
    /// Suspends the node's thread until <paramref name="until"/> completes, as SIGSTOP would. The returned
    /// task completes when the thread is suspended, or when the node has stopped.
    /// </summary>
    public Task Pause(Task until)
    {
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _shard.Post(() =>
        {
            paused.SetResult();
            Task.WaitAny(until);
        });
        return Task.WhenAny(paused.Task, _shard.Completion);
    }

    internal SslServerAuthenticationOptions ServerOptionsOf(ListenerSecurity listener, TlsPeer peer) =>
        TlsOf(listener).Current(Report).ForServer(peer);

    /// <summary>Returns TLS for a client of the node's own listener, with its current truststore.</summary>
    internal ITlsLayer ClientTlsOf(ListenerSecurity listener, bool hasIdentity) =>
        TlsOf(listener).AsClient(hasIdentity, Report);

    /// <summary>Whether the listener requires client certificates now. Thread-safe.</summary>
    internal bool NeedsCertificate(ListenerSecurity listener) =>
        listener.Protocol.UsesTls() && TlsOf(listener).NeedsCertificate;

    /// <summary>Asks the authorizer, which logs a denial. Thread-safe.</summary>
    internal Task<bool> MayDescribeCluster(Requester who, bool logsDenial) => Ask<bool>(reply =>
    {
        var access = new RequestAccess(_node!.Authorizer, who, ApiKey.DescribeCluster, 0, null);
        reply(logsDenial
            ? access.Require(AclOperation.Describe, AclResource.Cluster)
            : access.Has(AclOperation.Describe, AclResource.Cluster));
    });

    /// <inheritdoc cref="AclIndex.FindNarrowing"/>
    internal Task<Acl?> FindNarrowingAcl(Requester who, IReadOnlyList<Requester> elsewhere) =>
        Ask<Acl?>(reply => reply(_node!.Authorizer?.FindNarrowing(who, elsewhere)));

    /// <summary>Returns the user of an OAuth token; null if the listener refuses it. Thread-safe.</summary>
    internal Task<string?> UserOfToken(ListenerSecurity listener, string token) =>
        Ask<string?>(reply => reply(_security.CheckToken(listener, token).User));

    /// <summary>Serves a request of the schema registry's REST API. Thread-safe.</summary>
    internal async Task<RegistryResponse> CallRegistry(
        RegistryRequest request, IReadOnlyList<ISchemaFormat> formats)
    {
        return await Ask<RegistryResponse>(reply => _ = Call(reply)).ConfigureAwait(false)
            ?? RegistryResponse.Error(RestError.NotServing, $"Node {_settings.NodeId} has stopped.");

        async EngineTask Call(Action<RegistryResponse> reply) =>
            reply(await _node!.CallRegistry(request, formats, DecideOutsideShard));
    }

    private EngineOp<RegistryDecision> DecideOutsideShard(Func<RegistryDecision> decide)
    {
        var decided = new EngineOp<RegistryDecision>(_shard);
        _ = Parsing.StartNew(() =>
        {
            var decision = decide();
            _shard.Post(() => decided.Complete(decision));
        });
        return decided;
    }

    /// <summary>Runs a question on the shard. Returns its reply, or the default if the shard ends.</summary>
    private async Task<T?> Ask<T>(Action<Action<T>> question)
    {
        var reply = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        _shard.Post(() => question(reply.SetResult));
        return await Task.WhenAny(reply.Task, _shard.Completion).ConfigureAwait(false) == reply.Task
            ? await reply.Task.ConfigureAwait(false)
            : default;
    }

    private TlsLayer TlsOf(ListenerSecurity listener) => (TlsLayer)_security.TlsOf(listener);

    private void Report(SecurityReloaded reloaded) => _shard.Post(() => _shard.Trace.Emit(reloaded));

    private async EngineTask Describe(bool isComplete, Action<NodeStatus> reply) =>
        reply(WithRefused(isComplete ? await _node!.DescribeInTurns() : _node!.Describe(isComplete: false)));

    private IEnumerable<NodeTrouble> Troubles() => _refused
        .Select(static it => NodeTrouble.OfOfflineDirectory(it.Path, it.OfflineReason!))
        .Concat(_security.Troubles);

    private NodeStatus WithRefused(NodeStatus status) => _refused.Count == 0 ? status : status with
    {
        Directories = [.. status.Directories, .. _refused],
        NotReady = status.NotReady ?? $"its log directory {_refused[0].Path} is offline",
    };

    private async Task Stop()
    {
        _shard.Stop();
        await _shard.Completion.ConfigureAwait(false);
        _security.Dispose();
        _store?.Dispose();
    }

    private async Task<string?> Begin(Func<NodeHost, string?> onListening)
    {
        var unusable = _security.Load(_settings.Security);
        var listening = NewCompletion();
        _shard.Start(shard =>
        {
            foreach (var certificate in _security.OutOfDate)
            {
                shard.Trace.Emit(certificate);
            }
            _node = unusable is null
                ? new Testbed.Node.Node(shard, _settings, _security)
                {
                    HostTroubles = Troubles,
                    Store = _store,
                    Restart = { Source = NextStart.Read },
                }
                : null;
            listening.SetResult(unusable?.Message ?? _node!.Listen());
        });
        var problem = await FirstOf(listening.Task).ConfigureAwait(false)
            ?? _claims.Claim(_logDirectories)
            ?? onListening(this);
        if (problem is not null)
        {
            _isFailureTemporary = unusable?.IsTemporary ?? true;
            return problem;
        }
        _store?.Start();
        _ = WatchKeys();
        var booted = NewCompletion();
        _shard.Post(() => _ = Boot(booted));
        return await FirstOf(booted.Task).ConfigureAwait(false);
    }

    /// <summary>
    /// Takes the log directories offline whose files have vanished, until the shard ends. Writes to their
    /// open files would still succeed, and be lost.
    /// </summary>
    private async Task Watch()
    {
        var end = _shard.Completion;
        while (!await end.EndsWithin(DirectoryCheckPause).ConfigureAwait(false))
        {
            foreach (var directory in _logDirectories.Where(PathOperations.IsGone))
            {
                _shard.Post(() => _node!.FailDirectory(directory, PathOperations.Gone));
            }
        }
        if (await end.ConfigureAwait(false) is { } error)
        {
            _mustEnd.TrySetResult($"the node failed and stopped: {error}");
        }
    }

    /// <summary>Without this check, a changed keystore or keytab would wait for the next login.</summary>
    private async Task WatchKeys()
    {
        var end = _shard.Completion;
        while (!await end.EndsWithin(DirectoryCheckPause).ConfigureAwait(false))
        {
            _security.CheckFiles(Report);
        }
    }

    private async EngineTask Close(TaskCompletionSource closed)
    {
        _shard.BeginStop();
        await _node!.Stop();
        closed.SetResult();
    }

    private async EngineTask Boot(TaskCompletionSource<string?> booted)
    {
        var problem = (await _node!.Boot()).Problem ?? _security.OnStarted();
        foreach (var certificate in _security.LackingHosts(_settings))
        {
            _shard.Trace.Emit(certificate);
        }
        booted.SetResult(problem);
        if (problem is null)
        {
            _ = Watch();
            _mustEnd.TrySetResult(await _node.WaitForFatalError());
        }
    }

    /// <summary>Returns the step's result, or an error message if the shard stops first.</summary>
    private async Task<string?> FirstOf(Task<string?> step)
    {
        var first = await Task.WhenAny(step, _shard.Completion).ConfigureAwait(false);
        if (first == step)
        {
            return await step.ConfigureAwait(false);
        }
        var error = await _shard.Completion.ConfigureAwait(false);
        _isFailureTemporary = true;
        return $"the node failed during startup: {error?.ToString() ?? "it was stopped"}";
    }

    private static StoreUrl? StoreUrlOf(NodeSettings settings) =>
        settings.IsBroker ? StoreUrl.Of(settings.Values) : null;

    private static TaskCompletionSource<string?> NewCompletion() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>The result of starting a node: the node, an error message, or neither if cancelled.</summary>
public readonly record struct NodeStart(NodeHost? Node, string? Problem)
{
    /// <summary>
    /// True if the same settings may work later, because an address, a lock or an OAuth provider has failed.
    /// </summary>
    internal bool IsTemporary { get; init; }
}
