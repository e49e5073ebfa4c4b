using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>Converts between share groups and Kafka's records in __consumer_offsets.</summary>
internal static class ShareGroupRecords
{
    /// <summary>Returns the group id in a key, or null for a key of another group type.</summary>
    public static string? GroupOf(ICoordinatorKey key) => key switch
    {
        ShareGroupMetadataKey it => it.GroupId,
        ShareGroupStatePartitionMetadataKey it => it.GroupId,
        ShareGroupTargetAssignmentMetadataKey it => it.GroupId,
        ShareGroupMemberMetadataKey it => it.GroupId,
        ShareGroupTargetAssignmentMemberKey it => it.GroupId,
        ShareGroupCurrentMemberAssignmentKey it => it.GroupId,
        _ => null,
    };

    public static GroupRecord Epoch(string id, int epoch, long topicsHash) => new(
        new ShareGroupMetadataKey { GroupId = id },
        new ShareGroupMetadataValue { Epoch = epoch, MetadataHash = topicsHash });

    public static GroupRecord AssignmentEpoch(string id, int epoch, long atMs) => new(
        new ShareGroupTargetAssignmentMetadataKey { GroupId = id },
        new ShareGroupTargetAssignmentMetadataValue { AssignmentEpoch = epoch, AssignmentTimestamp = atMs });

    public static GroupRecord Member(string id, string member, ShareGroupMemberMetadataValue? value) =>
        new(new ShareGroupMemberMetadataKey { GroupId = id, MemberId = member }, value);

    public static GroupRecord Target(string id, string member, IEnumerable<TopicIdPartition>? target) => new(
        new ShareGroupTargetAssignmentMemberKey { GroupId = id, MemberId = member },
        target is null ? null : new ShareGroupTargetAssignmentMemberValue
        {
            TopicPartitions = TopicIdPartition.ByTopic<ShareGroupTargetAssignmentMemberValueTopicPartition>(
                target, static (topic, all) => new() { TopicId = topic, Partitions = all }),
        });

    public static GroupRecord Assignment(string id, string member, ShareAssignment? current) => new(
        new ShareGroupCurrentMemberAssignmentKey { GroupId = id, MemberId = member },
        current is null ? null : new ShareGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = current.Epoch,
            PreviousMemberEpoch = current.PreviousEpoch,
            AssignedPartitions =
                TopicIdPartition.ByTopic<ShareGroupCurrentMemberAssignmentValueTopicPartitions>(
                    current.Partitions, static (topic, all) => new() { TopicId = topic, Partitions = all }),
        });

    /// <summary>Omits deleted topics, because the share coordinators drop their state unasked.</summary>
    public static GroupRecord Partitions(string id, SharedPartitions partitions, IGroupTopics topics)
    {
        var value = new ShareGroupStatePartitionMetadataValue
        {
            InitializingTopics = Named(partitions.Initializing),
            InitializedTopics = Named(partitions.Initialized),
        };
        foreach (var topic in partitions.Deleting.Select(topics.Find).OfType<GroupTopic>())
        {
            value.DeletingTopics.Add(new() { TopicId = topic.Id, TopicName = topic.Name });
        }
        return new(new ShareGroupStatePartitionMetadataKey { GroupId = id }, value);

        List<ShareGroupStatePartitionMetadataValueTopicPartitionsInfo> Named(
            IEnumerable<TopicIdPartition> some) =>
            TopicIdPartition.ByTopic<ShareGroupStatePartitionMetadataValueTopicPartitionsInfo>(
                some.Where(it => topics.Find(it.Topic) is not null),
                (it, all) => new() { TopicId = it, TopicName = topics.Find(it)!.Name, Partitions = all });
    }

    /// <summary>Kafka's replay needs the tombstones in this order.</summary>
    public static GroupRecord[] DeleteMember(string id, string member) =>
        [Assignment(id, member, null), Target(id, member, null), Member(id, member, null)];

    /// <inheritdoc cref="DeleteMember"/>
    public static GroupRecord[] DeleteEmpty(string id) =>
    [
        new(new ShareGroupTargetAssignmentMetadataKey { GroupId = id }, null),
        new(new ShareGroupStatePartitionMetadataKey { GroupId = id }, null),
        new(new ShareGroupMetadataKey { GroupId = id }, null),
    ];

    public static ImmutableSortedSet<TopicIdPartition>? ReadTarget(ICoordinatorValue? value) =>
        value is ShareGroupTargetAssignmentMemberValue target
            ? [.. target.TopicPartitions.SelectMany(it => TopicIdPartition.Of(it.TopicId, it.Partitions))]
            : null;

    public static ShareAssignment? ReadAssignment(ICoordinatorValue? value) =>
        value is not ShareGroupCurrentMemberAssignmentValue current ? null : new(
            current.MemberEpoch,
            current.PreviousMemberEpoch,
            [.. current.AssignedPartitions.SelectMany(it => TopicIdPartition.Of(it.TopicId, it.Partitions))]);

    public static SharedPartitions? ReadPartitions(ICoordinatorValue? value) =>
        value is not ShareGroupStatePartitionMetadataValue stored ? null : new(
            [.. stored.InitializingTopics.SelectMany(it => TopicIdPartition.Of(it.TopicId, it.Partitions))],
            [.. stored.InitializedTopics.SelectMany(it => TopicIdPartition.Of(it.TopicId, it.Partitions))],
            [.. stored.DeletingTopics.Select(static it => it.TopicId)]);
}
