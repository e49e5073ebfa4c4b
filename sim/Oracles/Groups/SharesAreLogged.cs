using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a share group in memory equals the newest records of its keys in every field, after each write
/// and after each load of the possibly compacted log.
/// </summary>
internal sealed class SharesAreLogged : IGroupPromise
{
    public string Id => MembersAreLogged.PromiseId;

    public string? Judge(in GroupChange change)
    {
        var inLog = change.After.Records.Values.SelectMany(FactsOf).ToList();
        var inMemory = change.Live.Share is { } group ? FactsOf(group).ToList() : [];
        if (inLog.Except(inMemory).FirstOrDefault() is { } lost)
        {
            return $"the coordinator lacks {lost}, which the log has";
        }
        return inMemory.Except(inLog).Select(static it => $"the log lacks {it}").FirstOrDefault();
    }

    private static IEnumerable<string> FactsOf(LoggedRecord record) => (record.Key, record.Value) switch
    {
        (_, ShareGroupMetadataValue it) => [$"the epoch {(it.Epoch, it.MetadataHash)}"],
        (_, ShareGroupTargetAssignmentMetadataValue it) =>
            [$"the assignment epoch {(it.AssignmentEpoch, it.AssignmentTimestamp)}"],
        (ShareGroupMemberMetadataKey key, ShareGroupMemberMetadataValue it) =>
            [Member(key.MemberId, it), .. it.SubscribedTopicNames.Select(Subscription)],
        (ShareGroupTargetAssignmentMemberKey key, ShareGroupTargetAssignmentMemberValue it) =>
            it.TopicPartitions.SelectMany(
                one => Each($"{key.MemberId}'s target", one.TopicId, one.Partitions)),
        (ShareGroupCurrentMemberAssignmentKey key, ShareGroupCurrentMemberAssignmentValue it) =>
        [
            $"{key.MemberId}'s epochs {(it.MemberEpoch, it.PreviousMemberEpoch)}",
            .. it.AssignedPartitions.SelectMany(
                one => Each($"{key.MemberId}'s", one.TopicId, one.Partitions)),
        ],
        (_, ShareGroupStatePartitionMetadataValue it) =>
        [
            .. it.InitializingTopics.SelectMany(one => Each("the initializing", one.TopicId, one.Partitions)),
            .. it.InitializedTopics.SelectMany(one => Each("the initialized", one.TopicId, one.Partitions)),
            .. it.DeletingTopics.Select(static one => $"the deletion of {one.TopicId}"),
        ],
        _ => [],
    };

    private static IEnumerable<string> FactsOf(ShareGroup group) =>
    [
        $"the epoch {(group.Epoch, group.TopicsHash)}",
        $"the assignment epoch {(group.AssignmentEpoch, group.AssignedMs)}",
        .. group.Subscribed().Select(Subscription),
        .. group.Members.Keys.SelectMany(id => FactsOf(group, id)),
        .. Each("the initializing", group.Partitions.Initializing),
        .. Each("the initialized", group.Partitions.Initialized),
        .. group.Partitions.Deleting.Select(static it => $"the deletion of {it}"),
    ];

    private static IEnumerable<string> FactsOf(ShareGroup group, string id) =>
    [
        Member(id, group.Members[id]),
        $"{id}'s epochs {(group.AssignmentOf(id).Epoch, group.AssignmentOf(id).PreviousEpoch)}",
        .. Each($"{id}'s target", group.TargetOf(id)),
        .. Each($"{id}'s", group.AssignmentOf(id).Partitions),
    ];

    private static string Member(string id, ShareGroupMemberMetadataValue it) =>
        $"the member {(id, it.RackId, it.ClientId, it.ClientHost)} "
        + string.Join(' ', it.SubscribedTopicNames);

    private static string Subscription(string topic) => $"a subscription to {topic}";

    private static IEnumerable<string> Each(string kind, Uuid topic, List<int> indexes) =>
        Each(kind, TopicIdPartition.Of(topic, indexes));

    private static IEnumerable<string> Each(string kind, IEnumerable<TopicIdPartition> partitions) =>
        partitions.Select(it => $"{kind} partition {it.Topic}-{it.Partition}");
}
