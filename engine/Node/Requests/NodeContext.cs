using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Node.Requests.Reading;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>What the handlers of one node share.</summary>
public sealed class NodeContext
{
    private readonly SortedDictionary<string, TopicSettings> _topicSettings = new(StringComparer.Ordinal);
    private BrokerValues? _values;
    private IReadOnlyDictionary<string, string>? _own;      // what _values is made of
    private IReadOnlyDictionary<string, string>? _ofAll;

    internal NodeContext(IShard shard, NodeSettings settings)
    {
        Shard = shard;
        Settings = settings;
        Metadata = new ClusterMetadata(shard);
        Self = new ReplicaIdentity(
            shard, settings.NodeId, settings.Values.Duration("replica.lag.time.max.ms"), IsActive);
        LeaderThrottle = new ReplicationThrottle(this, "leader.replication.throttled.rate");
        FollowerThrottle = new ReplicationThrottle(this, "follower.replication.throttled.rate");
    }

    public IShard Shard { get; }

    public NodeSettings Settings { get; }

    public ClusterMetadata Metadata { get; }

    public MetadataImage Image => Metadata.Image;

    /// <summary>kraft.version as this node knows it; 0 before it has booted.</summary>
    public short KRaftVersion => Quorum?.KRaftVersion ?? 0;

    internal MetadataQuorum? Quorum { get; set; }

    /// <summary>This node, as its partitions know it.</summary>
    public ReplicaIdentity Self { get; }

    /// <summary>Bounds what others copy from here.</summary>
    public ReplicationThrottle LeaderThrottle { get; }

    /// <summary>Bounds what is copied to here.</summary>
    public ReplicationThrottle FollowerThrottle { get; }

    public TopicVisibility Visibility { get; } = new();

    public PartitionTable Partitions { get; } = new();

    /// <summary>The cluster's id, known once the node has booted.</summary>
    public string ClusterId { get; internal set; } = "";

    /// <summary>Ids of the log directories that were closed cleanly when the node stopped last.</summary>
    public IReadOnlySet<Uuid> CleanDirectories { get; internal set; } = new SortedSet<Uuid>();

    /// <summary>The settings of this broker in force, with what it was given since it was started.</summary>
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

    /// <summary>A topic's settings in force, read anew after they have changed.</summary>
    public TopicSettings SettingsOf(string topic)
    {
        if (!_topicSettings.TryGetValue(topic, out var settings))
        {
            var own = Image.Configs(new ConfigResource(ConfigResourceType.Topic, topic));
            settings = new TopicSettings(own, Values.InForce);
            _topicSettings.Add(topic, settings);
        }
        return settings;
    }

    /// <summary>The topic as clients are told of it; null for one that is not there, or not yet.</summary>
    public TopicImage? VisibleTopic(string name) =>
        Image.Topic(name) is { } topic && Visibility.IsVisible(topic) ? topic : null;

    /// <inheritdoc cref="VisibleTopic(string)"/>
    public TopicImage? VisibleTopic(Uuid id) =>
        Image.Topic(id) is { } topic && Visibility.IsVisible(topic) ? topic : null;

    /// <summary>
    /// A partition of the topic that has this name now; null when it is not here. One that is deleted, and
    /// not yet taken away, may have had the name before.
    /// </summary>
    public Partition? Find(string topic, int index) =>
        Image.Topic(topic) is { } known ? Partitions.Find(known.Id, index) : null;

    /// <summary>
    /// Finds a partition by topic id, or by name when the id is null. Returns null and the error for the
    /// response when this node has no such replica.
    /// </summary>
    public Partition? Find(string topic, Uuid? topicId, int index, out ErrorCode error)
    {
        var partition = topicId is null ? Find(topic, index) : Partitions.Find(topicId.Value, index);
        error = partition is not null ? ErrorCode.None
            : topicId is not { } id ? ErrorOfMissing(VisibleTopic(topic), index)
            : Image.Topic(id) is null ? ErrorCode.UnknownTopicId
            : ErrorOfMissing(VisibleTopic(id), index);
        return partition;
    }

    /// <summary>What to say of a partition that this node does not have.</summary>
    public static ErrorCode ErrorOfMissing(TopicImage? topic, int index) =>
        topic?.Has(index) == true
            ? ErrorCode.NotLeaderOrFollower
            : ErrorCode.UnknownTopicOrPartition;

    private bool IsActive(int broker, long epoch) =>
        Image.Broker(new NodeId(broker)) is { IsActive: true } known && (epoch < 0 || known.Epoch == epoch);

    internal void ForgetSettingsOf(string topic) => _topicSettings.Remove(topic);
}

/// <summary>
/// Tells a client that has come to the wrong broker who leads, and where that one is, so that it need not ask
/// for metadata (KIP-951).
/// </summary>
internal sealed class LeaderHints(NodeContext node, int listenerIndex)
{
    private readonly SortedSet<int> _named = [];

    public static bool AreWanted(ErrorCode error) =>
        error is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch;

    /// <summary>Leaders that were told, with the addresses of the client's listener.</summary>
    public IEnumerable<(BrokerImage Broker, NetworkAddress Address)> Named =>
        BrokerAddresses.For(node, listenerIndex).Where(one => _named.Contains(one.Broker.Id.Value));

    /// <summary>The leader's node id and its epoch; -1 twice where this node knows of none.</summary>
    public (int Leader, int Epoch) Of(Uuid topicId, string topicName, int partition)
    {
        var topic = topicId.IsZero ? node.Image.Topic(topicName) : node.Image.Topic(topicId);
        if (topic?.Partitions.ElementAtOrDefault(partition) is not { } known || known.Leader == NodeId.None)
        {
            return (-1, -1);
        }
        _named.Add(known.Leader.Value);
        return (known.Leader.Value, known.LeaderEpoch.Value);
    }
}
