using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Authorization;
using Testbed.Node.Boot;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Registry;
using Testbed.Node.Repairs;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Node.Tiers;

namespace Testbed.Node;

/// <summary>
/// One node of a cluster: a broker, a controller or both. Call <see cref="Listen"/> first, then
/// <see cref="Boot"/>. Requests that arrive before the node is ready wait.
/// </summary>
internal sealed class Node
{
    private readonly NodeContext _context;
    private readonly BrokerServer? _broker;
    private readonly ControllerServer? _controller;
    private MetadataQuorum? _quorum;    // null before Boot
    private LogDirectory? _metadataDirectory;    // null before Boot
    private RefusedCopy? _copy;    // null before Boot
    private DirectoryScrub? _files;    // null before Boot
    private bool _isStopping;

    public Node(IShard shard, NodeSettings settings)
        : this(shard, settings, null)
    {
    }

    /// <summary>Creates a node whose listeners may use TLS or OAUTHBEARER.</summary>
    public Node(IShard shard, NodeSettings settings, ISecurityProvider? security)
    {
        _context = new NodeContext(shard, settings, security);
        _broker = settings.IsBroker ? new BrokerServer(_context) : null;
        _controller = settings.IsController ? new ControllerServer(_context) : null;
    }

    public string ClusterId => _context.ClusterId;

    /// <summary>The bound port of each broker listener, in the order of the listeners setting.</summary>
    public IReadOnlyList<int> Ports => _broker?.Ports ?? [];

    /// <summary>This node's view of the cluster metadata.</summary>
    public ClusterMetadata Metadata => _context.Metadata;

    /// <summary>The replicas on this node. The table is empty before the node has booted.</summary>
    public PartitionTable Partitions => _context.Partitions;

    /// <inheritdoc cref="ReplicaIdentity.Demoted"/>
    internal IReadOnlyList<int> Demoted => _context.Self.Demoted;

    /// <inheritdoc cref="PeerSilence.IsDeposed"/>
    internal bool IsDeposed => _context.Self.Silence.IsDeposed;

    /// <summary>Whether a backup keeps compactions from beginning.</summary>
    internal bool IsCompactionPaused => _context.Self.IsCompactionPaused;

    internal bool IsStopping => _isStopping;

    internal MetadataQuorum? Quorum => _quorum;

    internal Authorizer? Authorizer => _context.Security.Authorizer;

    internal NodeSettings Settings => _context.Settings;

    internal TopicVisibility Visibility => _context.Visibility;

    internal IReadOnlyList<LogDirectory> Directories => _context.Directories;

    /// <inheritdoc cref="NodeContext.HostTroubles"/>
    internal Func<IEnumerable<NodeTrouble>> HostTroubles
    {
        get => _context.HostTroubles;
        init => _context.HostTroubles = value;
    }

    /// <inheritdoc cref="NodeContext.FeatureRanges"/>
    internal ImmutableArray<FeatureRange> FeatureRanges
    {
        get => _context.FeatureRanges;
        init => _context.FeatureRanges = value;
    }

    internal RestartTrial Restart => _context.Restart;

    /// <summary>The store of remote.log.storage.url, which the host of a broker opens.</summary>
    internal IObjectStore? Store { get; init; }

    internal TieredStorage Tiers => _context.Tiers;

    private string? Unserved => UnservedData.OfFeatures(Metadata.Image);

    /// <summary>Describes the node's state. The time is proportional to its replicas and offsets.</summary>
    /// <param name="isComplete">False to leave out the replicas and the groups.</param>
    public NodeStatus Describe(bool isComplete) => new()
    {
        Id = _context.Settings.NodeId,
        Image = Metadata.Image.Copy(),
        Controller = _quorum is null || Metadata.Problem is not null ? NodeId.None : _quorum.LiveLeader,
        QuorumEpoch = _quorum?.Epoch ?? LeaderEpoch.None,
        HasLostItsVote = _quorum?.Voters.Find(_context.Settings.NodeId) is { } voter
            && !voter.Key.Matches(_quorum.Self),
        MetadataLag = _quorum is null ? 0 : Math.Max(0, _quorum.HighWatermark - Metadata.Image.AppliedEnd),
        IsServing = _broker is { IsServing: true },
        NotReady = _isStopping ? "it is stopping"
            : _quorum is null ? "it is opening its log directories"
            : Directories.FirstOrDefault(static it => it.IsOffline) is { } failed
                ? $"its log directory {failed.Disk.Name} is offline"
            : Metadata.Problem is not null ? "its metadata log has failed"
            : _quorum.IsHeldBack ? "its settings name other controllers than its metadata log"
            : _quorum.LiveLeader == NodeId.None ? "it knows no active controller"
            : _broker is not null ? _broker.NotReady
            : Metadata.Image.AppliedEnd == Offset.Zero ? "it is catching up with the metadata log"
            : null,
        ConnectionCount = (_broker?.ConnectionCount ?? 0) + (_controller?.ConnectionCount ?? 0),
        Replicas = isComplete ? [.. Partitions.All.Select(StatusOf)] : [],
        Directories = [.. Directories.Select(DirectoryStatus.Of)],
        Groups = isComplete && _broker is not null ? [.. _broker.Groups.Select(GroupStatus.Of)] : [],
        Troubles = [.. _context.Troubles, .. _broker?.Troubles ?? []],
        ShareSessionCount = _broker?.ShareSessionCount ?? 0,
        WaitingLetters = [.. _broker?.WaitingLetters ?? []],
        Shares = isComplete && _broker is not null ? [.. _broker.Shares] : [],
    };

    /// <summary>
    /// Describes the node completely, and lets other work run in between. Each replica and group is described
    /// as it is when its turn comes.
    /// </summary>
    internal async EngineTask<NodeStatus> DescribeInTurns()
    {
        var replicas = await _context.Shard.ConvertInTurns([.. Partitions.All], StatusOf);
        var groups = await _context.Shard.ConvertInTurns([.. _broker?.Groups ?? []], GroupStatus.Of);
        return Describe(isComplete: false) with
        {
            Replicas = replicas,
            Groups = groups,
            Shares = [.. _broker?.Shares ?? []],
        };
    }

    /// <summary>Takes a log directory offline, for a failure that only the host can notice.</summary>
    public void FailDirectory(string path, string reason) =>
        Directories.FirstOrDefault(it => it.Disk.Name == path && !it.IsOffline)?.Fail(reason);

    /// <summary>
    /// Binds the listeners. This comes before any disk access, so a port conflict leaves the disk unchanged.
    /// Returns an error message, or null on success.
    /// </summary>
    public string? Listen() => _broker?.Listen() ?? _controller?.Listen();

    /// <summary>
    /// Reads the log directories, joins or bootstraps the cluster, opens the partitions and starts serving
    /// requests.
    /// </summary>
    public async EngineTask<BootOutcome> Boot()
    {
        _context.Bounds.ReportLowered(_context.Settings.Values);
        if (_broker is not null && Store is not null)
        {
            _context.UseStore(Store);
        }
        var storage = new NodeStorage(_context);
        if (await storage.Open() is { } problem)
        {
            return new BootOutcome(problem);
        }
        _metadataDirectory = storage.Metadata;
        var self = QuorumRoles.BrokerOf(_context, _broker?.Endpoints() ?? []);
        var settings = QuorumRoles.Of(_context.Settings, _context.ClusterId, storage.IsFormatted) with
        {
            Security = _context.Security.ToControllers,
            EmptyLogProblem = storage.EmptyLogProblem,
            HasRegistered = storage.HasRegistered,
            FindsLeader = () => FormatProbe.FindLeader(
                _context.Shard, OtherControllers(), _context.Security.ToControllers, _context.ClusterId),
            Incarnation = self.Incarnation,
            Opened = quorum => _copy = new RefusedCopy(_context.Shard, storage, quorum, _context.Metadata),
            CopyFound = () => _copy!.OnOriginalRunning(),
            OlderLeaderFound = leader => _copy!.OnNewer(leader),
            LastBrokerEpoch = storage.LastEpoch,
        };
        (_quorum, var reason) = await QuorumOpening.Open(
            _context.Shard, storage.Metadata, settings, _context.Metadata);
        if (_quorum is null)
        {
            var setting = _context.Settings.SettingOf(storage.Metadata.Disk.Name);
            return new BootOutcome($"{setting}: the metadata log cannot be used: {reason}; "
                + "repair or mount the disk, or restore the directory from a backup");
        }
        (_context.Quorum, _context.Directories) = (_quorum, storage.All);
        _context.Security.OnOpened(_quorum);
        if (DirectoryIdentity.NeedsIdToReturn(_context.Settings, _context.ClusterId, _quorum.Voters))
        {
            _context.Shard.Trace.Emit(new ClusterIdUnset(_context.ClusterId));
        }
        var values = _context.Settings.Values;
        _files = KeepFiles(storage.Metadata, _quorum);
        var controller = _controller?.Start(_quorum, self);
        var link = new ControllerLink(_context.Shard, _context.Metadata, _quorum, controller);
        if (controller is not null)
        {
            var own = QuorumRoles.OwnVoter(_context.Settings, _quorum.Self.Directory);
            _ = new ControllerMembership(self, own, _quorum, _context.Metadata, link).Join(_context.Shard);
            if (values.Get(Setting.Controller.QuorumAutoJoinEnable))
            {
                var join = new AutoJoin(own, _quorum, _context.Metadata, link);
                _ = join.Run(_context.Shard, _context.Settings.ControllerHost);
            }
        }
        return new BootOutcome(_broker is null ? null : await _broker.Start(storage, self, link, _copy!));
    }

    /// <summary>
    /// Completes with a reason when this node must shut down. Either another process has registered with this
    /// broker's id, or the local metadata log has failed and the node would miss metadata changes. The only
    /// controller of a cluster keeps serving after such a failure, because no metadata changes without it.
    /// </summary>
    public async EngineTask<string> WaitForFatalError()
    {
        if (await Metadata.Until(() => _broker is { IsReplaced: true } || Unserved is not null))
        {
            return Unserved
                ?? $"another process has registered as broker {_context.Settings.NodeId}, with copies of the "
                + "same log directories; give one of them another node.id and new directories";
        }
        if (_copy?.Problem is { } refusal)
        {
            return refusal;
        }
        if (_controller is not null && _quorum!.Voters.Count == 1)
        {
            await new EngineOp<bool>(_context.Shard);    // never completes
        }
        var failure = $"the metadata log has failed: {Metadata.Problem}";
        if (_metadataDirectory is { ReasonHasFix: true })
        {
            return failure;
        }
        return $"{failure}; repair the disk and start the node again";
    }

    /// <summary>
    /// Stops serving requests, leaves the cluster by controlled shutdown and flushes all logs, so that the
    /// next start needs no recovery. The shard (the node's event loop) may be stopped afterwards. Stopping
    /// the shard without this call loses no data either.
    /// </summary>
    public async EngineTask Stop()
    {
        _isStopping = true;
        if (_quorum is null)
        {
            return;
        }
        if (_broker is not null)
        {
            await _broker.Stop(_quorum, _files!);
        }
        else
        {
            await _files!.Stop();
            await _quorum.Stop();
        }
    }

    /// <summary>Serves a request of the schema registry's REST API. Every failure is a response.</summary>
    /// <param name="request">The request.</param>
    /// <param name="formats">The schema languages; the same in each call.</param>
    /// <param name="worker">Null to parse and compare schemas on the shard.</param>
    internal async EngineTask<RegistryResponse> CallRegistry(
        RegistryRequest request, IReadOnlyList<ISchemaFormat> formats, RegistryWorker? worker = null) =>
        !_isStopping && _broker?.Registry is { } registry
            ? await registry.Call(request, formats, worker)
            : RegistryResponse.Error(
                RestError.NotServing,
                $"Node {_context.Settings.NodeId} does not serve the registry, because "
                    + $"{Describe(isComplete: false).NotReady ?? "it is no broker"}.");

    /// <summary>Begins to take snapshots of the metadata, and to check the files of no replica.</summary>
    private DirectoryScrub KeepFiles(LogDirectory metadata, MetadataQuorum quorum)
    {
        var snapshots = new SnapshotSchedule(
            _context.Shard,
            _context.Metadata,
            quorum,
            Settings.Values.Get(Setting.Controller.MetadataLogMaxRecordBytesBetweenSnapshots),
            Settings.Values.Duration(Setting.Controller.MetadataLogMaxSnapshotIntervalMs));
        IFileCheck[] checks = [new MetadataCheck(_context.Shard, metadata, quorum, snapshots)];
        var files = new DirectoryScrub(_context, checks);
        (_context.CheckFiles, _context.FileTroubles) = (files.Check, () => files.Troubles);
        quorum.WhenDamaged(files.OnDamageSuspected);
        _ = files.Run();
        return files;
    }

    private List<NetworkAddress> OtherControllers() =>
    [
        .. Settings.Voters.Where(it => it.Node != Settings.NodeId).Select(static it => it.Address),
        .. Settings.IsOwnBootstrap ? [] : Settings.QuorumBootstrap,
    ];

    private ReplicaStatus StatusOf(Partition partition) => ReplicaStatus.Of(partition, Tiers.Of(partition));
}
