using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Node.Settings;
using Testbed.Node.Tiers;
using Testbed.Wire;

namespace Testbed.Node.Serving;

/// <summary>The state that all request handlers of a node share: settings, metadata and partitions.</summary>
internal sealed class NodeContext
{
    /// <summary>A scrub or a stop waits this long for <see cref="CheckFiles"/>.</summary>
    public const long FileCheckMaxMs = 15_000;

    private readonly Dictionary<string, TopicSettings> _topicSettings = new(StringComparer.Ordinal);
    private TopicSettings? _inherited;
    private BrokerValues? _values;

    // The dynamic configs that _values was built from: per-broker in _own, cluster-wide in _ofAll.
    private IReadOnlyDictionary<string, string>? _own;
    private IReadOnlyDictionary<string, string>? _ofAll;

    internal NodeContext(IShard shard, NodeSettings settings, ISecurityProvider? provider)
    {
        Shard = shard;
        Settings = settings;
        Metadata = new ClusterMetadata(shard);
        Self = new ReplicaIdentity(
            shard, settings.NodeId, settings.Values.Duration(Setting.Replica.LagTimeMaxMs), IsActive);
        Self.Silence.FetchWaitMs = int.Max(0, settings.Values.Get(Setting.Replica.FetchWaitMaxMs));
        LeaderThrottle = new ReplicationThrottle(this, Setting.Replica.LeaderReplicationThrottledRate.Name);
        FollowerThrottle =
            new ReplicationThrottle(this, Setting.Replica.FollowerReplicationThrottledRate.Name);
        Security = new NodeSecurity(this, provider);
        Bounds = new RequestBounds(shard, Metadata);
        State = new StateRoom(this);
        NewProducers = new ProducerRoom(shard, State);
        ShareDrops = new DroppingGroups(shard);
        Loggers = new BrokerLoggers(this);
        Tiers = new TieredStorage(Partitions);
        Balancer = ShardBalancer.Of(shard, settings);
        LongWork = new LongWork(shard);
    }

    public IShard Shard { get; }

    public NodeSettings Settings { get; }

    public ClusterMetadata Metadata { get; }

    /// <summary>The levels that the node announces. The simulator gives older releases fewer.</summary>
    internal ImmutableArray<FeatureRange> FeatureRanges { get; set; } = Features.Supported;

    public MetadataImage Image => Metadata.Image;

    /// <summary>The kraft.version that this node knows, or 0 before it has booted.</summary>
    public short KRaftVersion => Quorum?.KRaftVersion ?? 0;

    internal NodeSecurity Security { get; }

    internal RequestBounds Bounds { get; }

    internal StateRoom State { get; }

    internal ProducerRoom NewProducers { get; }

    internal DroppingGroups ShareDrops { get; }

    internal BrokerLoggers Loggers { get; }

    internal TieredStorage Tiers { get; }

    /// <summary>Null if the broker has only its main shard.</summary>
    internal ShardBalancer? Balancer { get; }

    internal LongWork LongWork { get; }

    internal MetadataQuorum? Quorum { get; set; }

    /// <summary>The entries of log.dirs and a separate metadata directory; empty before the boot.</summary>
    internal IReadOnlyList<LogDirectory> Directories { get; set; } = [];

    internal StoppedTasks Tasks { get; } = new();

    internal RepairCore Repairs { get; } = new();

    /// <summary>
    /// Checks the files that belong to no replica, and returns the parts that it has left out.
    /// </summary>
    internal Func<EngineTask<List<string>>>? CheckFiles { get; set; }

    internal Func<IEnumerable<NodeTrouble>> FileTroubles { get; set; } = static () => [];

    internal RestartTrial Restart => field ??= new(this);

    /// <summary>Lists the troubles that only the node's host sees, such as those of keystores.</summary>
    internal Func<IEnumerable<NodeTrouble>> HostTroubles { get; set; } = static () => [];

    internal Func<IEnumerable<NodeTrouble>> ShareTroubles { get; set; } = static () => [];

    internal Func<IEnumerable<NodeTrouble>> RegistryTroubles { get; set; } = static () => [];

    /// <summary>The broker that this node has demoted, while it is the active controller.</summary>
    internal Func<IEnumerable<Demotion>> Demotions { get; set; } = static () => [];

    /// <summary>All troubles except those of replicas that are not open.</summary>
    internal IEnumerable<NodeTrouble> Troubles =>
    [
        .. NodeTrouble.OfDisks(Directories), .. HostTroubles(), .. Tasks.List(), .. TierTroubles.Of(Tiers),
        .. ShareTroubles(), .. Security.FailedLogins.List(), .. OwnPasswords.Troubles(this),
        .. HangingTransactions.Of(this), .. FalseProtections.Of(this), .. RegistryTroubles(),
        .. NodeTrouble.OfSickness(Directories, Demotions()), .. State.Troubles(), .. NewProducers.Troubles(),
        .. Bounds.Refusals.Troubles(), .. FileTroubles(), .. NodeTrouble.OfRepairs(Directories, Shard.WallMs),
        .. ShareDrops.Troubles(), .. NodeTrouble.OfDropped(Partitions.All),
    ];

    /// <summary>The node-wide values and callbacks that the partitions use.</summary>
    public ReplicaIdentity Self { get; }

    /// <summary>Limits the replication traffic that this broker sends as a leader.</summary>
    public ReplicationThrottle LeaderThrottle { get; }

    /// <summary>Limits the replication traffic that this broker fetches as a follower.</summary>
    public ReplicationThrottle FollowerThrottle { get; }

    public TopicVisibility Visibility { get; } = new();

    public PartitionTable Partitions { get; } = new();

    /// <summary>The cluster's id, known once the node has booted.</summary>
    public string ClusterId { get; internal set; } = "";

    /// <summary>Ids of the log directories that were closed cleanly when the node stopped last.</summary>
    public IReadOnlySet<Uuid> CleanDirectories { get; internal set; } = new SortedSet<Uuid>();

    /// <summary>
    /// The broker's effective settings, including dynamic per-broker and cluster-wide configs.
    /// </summary>
    public BrokerValues Values
    {
        get
        {
            var own = Image.Configs(BrokerConfigs.ResourceOf(Settings.NodeId));
            var ofAll = Image.Configs(ConfigResource.Cluster);
            if (_values is null || !ReferenceEquals(own, _own) || !ReferenceEquals(ofAll, _ofAll))
            {
                (_own, _ofAll) = (own, ofAll);
                _values = new BrokerValues(Settings.Values, own, ofAll);
            }
            return _values;
        }
    }

    /// <summary>Whether the coordinators' topics sync, whatever log.durability says.</summary>
    internal bool SyncsCoordinatorState { get; set; }

    /// <summary>In a cluster that began with a backup, the time at which this node was formatted.</summary>
    internal long? RestoredMs { get; set; }

    /// <summary>
    /// Whether a timer of this length must wait. The times in a restored cluster's logs are as old as its
    /// backup, and nothing may expire for that reason before the clients could return.
    /// </summary>
    internal bool WasRestoredWithin(long timerMs) => Shard.WallMs - RestoredMs < timerMs;

    /// <summary>Returns a topic's effective settings, which are cached until they change.</summary>
    public TopicSettings SettingsOf(string topic)
    {
        if (!_topicSettings.TryGetValue(topic, out var settings))
        {
            var (own, isPruned) = (ConfigsOf(topic), topic == TopicNames.ShareState);
            var syncs = SyncsCoordinatorState && TopicNames.IsInternal(topic);
            settings = own.IsEmpty && !isPruned && !syncs
                ? InheritedSettings(own)
                : new TopicSettings(own, Values.InForce, Shard.Memory, isPruned, syncs);
            _topicSettings.Add(topic, settings);
        }
        return settings;
    }

    /// <summary>
    /// Returns the topic, or null if it does not exist or is not visible to clients yet. A new topic becomes
    /// visible when its logs are open.
    /// </summary>
    public TopicImage? VisibleTopic(string name) =>
        Image.Topic(name) is { } topic && Visibility.IsVisible(topic) ? topic : null;

    /// <inheritdoc cref="VisibleTopic(string)"/>
    public TopicImage? VisibleTopic(Uuid id) =>
        Image.Topic(id) is { } topic && Visibility.IsVisible(topic) ? topic : null;

    /// <summary>
    /// Returns the local replica, or null. The name is resolved through the metadata image, because
    /// <see cref="Partitions"/> may still contain replicas of a deleted topic with the same name.
    /// </summary>
    public Partition? Find(string topic, int index) =>
        Image.Topic(topic) is { } known ? Partitions.Find(known.Id, index) : null;

    /// <summary>Returns what the metadata says of a replica's partition; null if it is deleted.</summary>
    public PartitionImage? ImageOf(Partition partition) =>
        Image.Topic(partition.TopicId)?.Partitions[partition.Name.Partition];

    /// <summary>
    /// Finds a partition by topic id, or by name when the id is null. Returns null and the error for the
    /// response when this node has no such replica.
    /// </summary>
    public Partition? Find(string topic, Uuid? topicId, int index, out ErrorCode error)
    {
        var partition = topicId is null ? Find(topic, index) : Partitions.Find(topicId.Value, index);
        error = partition is not null ? ErrorCode.None
            : topicId is not { } id ? ErrorOfMissing(Image.Topic(topic), index)
            : Image.Topic(id) is null ? ErrorCode.UnknownTopicId
            : ErrorOfMissing(Image.Topic(id), index);
        return partition;
    }

    /// <summary>
    /// Whether the sender may not use the topic with this id, or this name if the id is null or zero. An
    /// unknown id is not denied, so the caller must look the topic up in the same unit of work.
    /// </summary>
    public bool IsDenied(in RequestAccess access, string topic, Uuid? topicId = null) =>
        access.Authorizer is not null
        && (topicId is { IsZero: false } id ? Image.Topic(id)?.Name : topic) is { } name
        && !access.MayUse(AclResource.Topic, name);

    /// <summary>
    /// Returns the error for a partition that has no open replica on this node. Pass the topic even while it
    /// is not visible, because clients take UNKNOWN_TOPIC_OR_PARTITION as final.
    /// </summary>
    public static ErrorCode ErrorOfMissing(TopicImage? topic, int index) =>
        topic?.Has(index) == true
            ? ErrorCode.NotLeaderOrFollower
            : ErrorCode.UnknownTopicOrPartition;

    /// <summary>Returns the leader for clients, or none if this node leads but is cut off.</summary>
    internal NodeId LeaderOf(Uuid topic, PartitionImage partition) =>
        Self.Silence.LacksController && partition.Leader == Settings.NodeId
        && Partitions.Find(topic, partition.Index) is { IsCutOff: true }
            ? NodeId.None
            : partition.Leader;

    /// <summary>Returns the error for a topic that is not visible. Its logs may still be opening.</summary>
    internal ErrorCode ErrorOfHidden(string topic) =>
        Image.Topic(topic) is not null ? ErrorCode.LeaderNotAvailable
        : TopicNames.Problem(topic) is null ? ErrorCode.UnknownTopicOrPartition
        : ErrorCode.InvalidTopicException;

    private bool IsActive(int broker, long epoch) =>
        Image.Broker(new NodeId(broker)) is { IsActive: true } known && (epoch < 0 || known.Epoch == epoch);

    /// <summary>Returns the options of a connection to another broker, for the named purpose.</summary>
    internal ConnectionOptions ToBrokers(string purpose) =>
        new() { ClientId = $"{purpose}-{Settings.NodeId}", Security = Security.ToBrokers };

    internal void UseStore(IObjectStore store) =>
        Tiers.Context = new(Shard, store, Metadata, () => Values.InForce)
        {
            Self = Settings.NodeId,
            Directories = () => Directories,
            HasController = () =>
                Metadata.Problem is null && Quorum is { } it && it.LiveLeader != NodeId.None,
        };

    internal bool IsCordoned(LogDirectory directory) =>
        DirectorySettings.IsCordoned(Values.InForce, directory.Disk.Name);

    internal void ForgetSettingsOf(string topic) => _topicSettings.Remove(topic);

    /// <summary>Most changes of a topic concern leaders and ISRs, and leave its settings valid.</summary>
    internal void ForgetOutdatedSettingsOf(string topic)
    {
        if (_topicSettings.TryGetValue(topic, out var known) && !known.IsOf(ConfigsOf(topic), Values.InForce))
        {
            ForgetSettingsOf(topic);
        }
    }

    /// <summary>All topics without settings of their own share one object.</summary>
    private TopicSettings InheritedSettings(ImmutableSortedDictionary<string, string> none) =>
        _inherited = _inherited?.IsOf(none, Values.InForce) == true
            ? _inherited
            : new TopicSettings(none, Values.InForce, Shard.Memory);

    private ImmutableSortedDictionary<string, string> ConfigsOf(string topic) =>
        Image.Configs(new ConfigResource(ConfigResourceType.Topic, topic));
}
