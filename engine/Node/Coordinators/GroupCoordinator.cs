using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;
using Testbed.Node.Requests;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Coordinates the groups whose ids hash to a __consumer_offsets partition that this node leads. A
/// partition's groups are served once its log is loaded and until the node loses the leadership.
/// </summary>
public sealed class GroupCoordinator : IRoleWatcher, IMetadataWatcher, IWork
{
    public const string Topic = "__consumer_offsets";

    private readonly NodeContext _node;
    private readonly long _checkMs;
    private readonly SortedDictionary<int, GroupPartition> _partitions = [];
    private readonly TopicSizes _topics;
    private bool _isStopped;

    public GroupCoordinator(NodeContext node)
    {
        _node = node;
        _topics = new TopicSizes(new ClusterTopics(node));
        Config = TermsOf(node.Settings.Values);
        _checkMs = node.Settings.Values.Duration("offsets.retention.check.interval.ms");
    }

    public GroupCoordinatorConfig Config { get; }

    /// <summary>Loads the partitions that this node already leads, and watches for leader changes.</summary>
    public void Start()
    {
        _node.Self.RoleWatcher = this;
        _node.Metadata.Watch(this);
        foreach (var partition in _node.Partitions.All.ToList())
        {
            OnRoleChanged(partition);
        }
        Arm();
    }

    /// <summary>Stops all writes at shutdown, because the logs are about to be closed.</summary>
    public void Stop()
    {
        _isStopped = true;
        foreach (var partition in _partitions.Values)
        {
            partition.Close();
        }
        _partitions.Clear();
    }

    /// <summary>
    /// Returns the __consumer_offsets partition that stores a group. As in Kafka, the hash int.MinValue maps
    /// to 0, because its absolute value overflows.
    /// </summary>
    public static int PartitionOf(string groupId, int count) =>
        JavaHash(groupId) is var hash && hash == int.MinValue ? 0 : Math.Abs(hash) % count;

    public void OnRoleChanged(Partition partition)
    {
        if (partition.Name.Topic != Topic || _isStopped)
        {
            return;
        }
        var index = partition.Name.Partition;
        var isLed = partition is { IsLeader: true, IsRemoved: false } && !partition.Log.IsOffline;
        if (!isLed && _partitions.Remove(index, out var left))
        {
            left.Close();
        }
        else if (isLed && !_partitions.ContainsKey(index))
        {
            var groups = new GroupPartition(_node, partition, Config);
            _partitions.Add(index, groups);
            _ = groups.Load();
        }
    }

    /// <summary>
    /// Deletes the committed offsets of deleted topics, and notifies consumer groups of created, expanded and
    /// deleted topics.
    /// </summary>
    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        var deleted = new SortedSet<Uuid>(topics.Where(id => _node.Image.Topic(id) is null));
        var changed = _topics.Changed(topics);
        foreach (var partition in Changeable)
        {
            if (deleted.Count > 0)
            {
                partition.Groups.Offsets.ForgetTopics(deleted);
            }
            if (deleted.Count + changed.Count > 0)
            {
                partition.Groups.OnTopicsChanged(changed);
            }
        }
    }

    /// <summary>
    /// Returns the partition that stores the group. Returns null and an error if this node is not the
    /// coordinator or is still loading.
    /// </summary>
    internal GroupPartition? Find(string groupId, out ErrorCode error)
    {
        error = ErrorCode.NotCoordinator;
        if (_node.Image.Topic(Topic) is { } topic
            && _partitions.TryGetValue(PartitionOf(groupId, topic.Partitions.Count), out var found)
            && !found.IsBroken)
        {
            error = found.IsLoaded ? ErrorCode.None : ErrorCode.CoordinatorLoadInProgress;
            return found.IsLoaded ? found : null;
        }
        return null;
    }

    /// <summary>
    /// Finds the partition for a request that changes the group. Also fails, with COORDINATOR_NOT_AVAILABLE,
    /// if too few replicas are in sync to commit the change.
    /// </summary>
    internal GroupPartition? FindToChange(string groupId, out ErrorCode error) =>
        ToChange(Find(groupId, out error), ref error);

    /// <summary>
    /// Like <see cref="Find"/>, but rejects an empty group id. Offsets can be stored under an empty group id,
    /// so not every request uses this check.
    /// </summary>
    internal GroupPartition? FindNamed(string groupId, out ErrorCode error)
    {
        if (groupId.Length > 0)
        {
            return Find(groupId, out error);
        }
        error = ErrorCode.InvalidGroupId;
        return null;
    }

    /// <inheritdoc cref="FindToChange"/>
    internal GroupPartition? FindNamedToChange(string groupId, out ErrorCode error) =>
        ToChange(FindNamed(groupId, out error), ref error);

    /// <summary>The partitions that have finished loading.</summary>
    internal IEnumerable<GroupPartition> Loaded => _partitions.Values.Where(static one => one.IsLoaded);

    private IEnumerable<GroupPartition> Changeable => Loaded.Where(static one => one.MayChange());

    /// <summary>Whether any partition that this node leads is still loading.</summary>
    internal bool IsLoading =>
        _partitions.Values.Any(static one => one is { IsLoaded: false, IsBroken: false });

    /// <summary>Expires offsets, once per offsets.retention.check.interval.ms.</summary>
    void IWork.Run(long token)
    {
        foreach (var partition in Changeable)
        {
            partition.Groups.Expire();
        }
        Arm();
    }

    private static GroupPartition? ToChange(GroupPartition? found, ref ErrorCode error)
    {
        if (found?.MayChange() != false)
        {
            return found;
        }
        error = ErrorCode.CoordinatorNotAvailable;
        return null;
    }

    private void Arm() => _node.Shard.SetTimer(_node.Shard.Now.PlusMs(_checkMs), this, 0);

    /// <summary>Computes Java's String.hashCode, which Kafka uses to map a group to a partition.</summary>
    private static int JavaHash(string text)
    {
        var hash = 0;
        foreach (var unit in text)
        {
            hash = unchecked((31 * hash) + unit);
        }
        return hash;
    }

    private static GroupCoordinatorConfig TermsOf(SettingValues values)
    {
        var migration = values.Text("group.consumer.migration.policy")!.ToUpperInvariant();
        return new GroupCoordinatorConfig
        {
            SessionMinMs = values.Int("group.min.session.timeout.ms"),
            SessionMaxMs = values.Int("group.max.session.timeout.ms"),
            MembersMax = values.Int("group.max.size"),
            InitialDelayMs = values.Int("group.initial.rebalance.delay.ms"),
            ConsumersMax = values.Int("group.consumer.max.size"),
            Assignors = ConsumerSettings.Assignors(values),
            CanUpgrade = migration is "UPGRADE" or "BIDIRECTIONAL",
            CanDowngrade = migration is "DOWNGRADE" or "BIDIRECTIONAL",
            MetadataMaxBytes = values.Int("offset.metadata.max.bytes"),
            OffsetsRetentionMs = values.Duration("offsets.retention.minutes") * 60_000,
        };
    }
}
