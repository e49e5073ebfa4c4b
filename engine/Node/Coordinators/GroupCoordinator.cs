using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Groups;
using Testbed.Node.Metadata;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Coordinates the groups whose ids hash to a __consumer_offsets partition that this node leads. A
/// partition's groups are served once its log is loaded and until the node loses the leadership.
/// </summary>
/// <remarks>
/// A deleted topic may have a million committed offsets. The node drops them from one partition of
/// __consumer_offsets after another, with pauses between the partitions. A request that comes during a pause
/// first lets its own partition catch up. The search for expired offsets pauses in the same places.
/// </remarks>
internal sealed class GroupCoordinator : IMetadataWatcher, IWork
{
    public const string Topic = "__consumer_offsets";

    private readonly NodeContext _node;
    private readonly long _checkMs;
    private readonly LedPartitions<GroupPartition> _partitions;
    private readonly TopicSizes _topics;

    public GroupCoordinator(NodeContext node)
    {
        _node = node;
        _topics = new TopicSizes(new ClusterTopics(node));
        Config = TermsOf(node.Settings.Values) with { OffsetsPerWrite = node.Shard.Knobs.OffsetsPerWrite };
        _partitions = new LedPartitions<GroupPartition>(
            node, Topic, CoordinatorLog.Group, led => new GroupPartition(node, led, Config));
        CommitTimeoutMs = node.Settings.Values.Get(Setting.Group.OffsetsCommitTimeoutMs);
        _checkMs = node.Settings.Values.Duration(Setting.Group.OffsetsRetentionCheckIntervalMs);
    }

    public GroupCoordinatorConfig Config { get; }

    internal static CoordinatorTopicSpec TopicSpec => new(
        Topic, "producer", Setting.Group.OffsetsTopicNumPartitions,
        Setting.Group.OffsetsTopicReplicationFactor, Setting.Group.OffsetsTopicSegmentBytes);

    /// <summary>The value of offsets.commit.timeout.ms.</summary>
    internal int CommitTimeoutMs { get; }

    /// <summary>Loads the partitions that this node already leads, and watches for leader changes.</summary>
    public void Start()
    {
        _topics.Changed(_node.Image.Topics.Select(static topic => topic.Id), names: []);
        _node.Metadata.Watch(this);
        _partitions.Start();
        Arm();
    }

    /// <summary>Stops all writes at shutdown, because the logs are about to be closed.</summary>
    public void Stop() => _partitions.Stop();

    /// <summary>Returns the __consumer_offsets partition that stores a group.</summary>
    public static int PartitionOf(string groupId, int count) => CoordinatorTopic.PartitionOf(groupId, count);

    /// <summary>
    /// Deletes the committed offsets of deleted topics, and notifies consumer groups of created, expanded and
    /// deleted topics.
    /// </summary>
    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        var deleted = new SortedSet<Uuid>(topics.Where(id => _node.Image.Topic(id) is null));
        var names = new List<string>();
        var change = new TopicChange(deleted, _topics.Changed(topics, names), names);
        var partitions = Loaded.ToList();
        partitions.ForEach(partition => partition.OnTopicsChanged(change));
        _ = ApplyTopicChanges(partitions);
    }

    /// <summary>
    /// Returns the partition that stores the group. Returns null and an error if this node is not the
    /// coordinator or is still loading.
    /// </summary>
    internal GroupPartition? Find(string groupId, out ErrorCode error) =>
        UpToDate(_partitions.Find(groupId, out error));

    /// <summary>Returns the partition with this index, loaded or not; null if it is not led here.</summary>
    internal GroupPartition? At(int index) => UpToDate(_partitions.At(index));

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

    /// <summary>Checks one offset of a commit request. The topic is null if it is unknown.</summary>
    internal ErrorCode CheckOffset(TopicImage? topic, int partition, string? metadata, bool isById) =>
        topic is null && isById ? ErrorCode.UnknownTopicId
        : topic?.Has(partition) != true ? ErrorCode.UnknownTopicOrPartition
        : metadata?.Length > Config.MetadataMaxBytes ? ErrorCode.OffsetMetadataTooLarge
        : ErrorCode.None;

    /// <summary>The partitions that have finished loading.</summary>
    internal IEnumerable<GroupPartition> Loaded => _partitions.Loaded;

    /// <summary>Whether any partition that this node leads is still loading.</summary>
    internal bool IsLoading => _partitions.IsLoading;

    /// <summary>Expires offsets, once per offsets.retention.check.interval.ms.</summary>
    void IWork.Run(long token)
    {
        _ = Expire();
        Arm();
    }

    private static GroupPartition? UpToDate(GroupPartition? partition)
    {
        partition?.ApplyTopicChange();
        return partition;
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

    /// <summary>
    /// A deleted topic may have a million offsets, so this pauses between the partitions. A request that
    /// comes during a pause makes its partition apply the change at once.
    /// </summary>
    private async EngineTask ApplyTopicChanges(List<GroupPartition> partitions)
    {
        foreach (var partition in partitions)
        {
            if (partition.HasDeletedTopics && _node.Shard.ShouldYield())
            {
                _node.Shard.Trace.Mark("groups.deletion-paused");
                await _node.Shard.Yield();
            }
            partition.ApplyTopicChange();
        }
    }

    private async EngineTask Expire()
    {
        foreach (var partition in Loaded.ToList())
        {
            if (_node.Shard.ShouldYield())
            {
                await _node.Shard.Yield();
            }
            if (partition.Led.IsLoaded && partition.MayChange()
                && !_node.WasRestoredWithin(partition.Groups.OffsetsRetentionMs))
            {
                if (partition.Groups.Expire() && _node.RestoredMs is not null)
                {
                    _node.Shard.Trace.Mark("group-offsets-expired");
                }
                partition.Watcher?.OnStep(partition, GroupCause.Expiry);
            }
        }
    }

    private void Arm() => _node.Shard.SetTimer(_node.Shard.Now.PlusMs(_checkMs), this, 0);

    private static GroupCoordinatorConfig TermsOf(SettingValues values)
    {
        var migration = values.Get(Setting.Group.ConsumerMigrationPolicy)!.ToUpperInvariant();
        return new GroupCoordinatorConfig
        {
            SessionMinMs = values.Get(Setting.Group.MinSessionTimeoutMs),
            SessionMaxMs = values.Get(Setting.Group.MaxSessionTimeoutMs),
            MembersMax = values.Get(Setting.Group.MaxSize),
            InitialDelayMs = values.Get(Setting.Group.InitialRebalanceDelayMs),
            ConsumersMax = values.Get(Setting.Group.ConsumerMaxSize),
            Assignors = ConsumerSettings.Assignors(values),
            CanUpgrade = migration is "UPGRADE" or "BIDIRECTIONAL",
            CanDowngrade = migration is "DOWNGRADE" or "BIDIRECTIONAL",
            MetadataMaxBytes = values.Get(Setting.Group.OffsetMetadataMaxBytes),
            OffsetsRetentionMs = values.Duration(Setting.Group.OffsetsRetentionMinutes) * 60_000,
        };
    }
}
