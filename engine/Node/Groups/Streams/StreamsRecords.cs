using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Wire;
using Testbed.Wire.Messages;
using HeldTasks = Testbed.Wire.Messages.StreamsGroupCurrentMemberAssignmentValueTaskIds;
using TargetTasks = Testbed.Wire.Messages.StreamsGroupTargetAssignmentMemberValueTaskIds;

namespace Testbed.Node.Groups;

/// <summary>Converts the state of a streams group to and from Kafka's records.</summary>
internal static class StreamsRecords
{
    private const string StandbyReplicas = "num.standby.replicas";

    /// <summary>Streams groups number the member states from 1, and consumer groups from 0.</summary>
    private const int FirstState = 1;

    /// <summary>Returns the group id in a key of a streams group, or null for any other key.</summary>
    public static string? GroupOf(ICoordinatorKey key) => key switch
    {
        StreamsGroupMetadataKey { GroupId: var id } => id,
        StreamsGroupTopologyKey { GroupId: var id } => id,
        StreamsGroupMemberMetadataKey { GroupId: var id } => id,
        StreamsGroupTargetAssignmentMetadataKey { GroupId: var id } => id,
        StreamsGroupTargetAssignmentMemberKey { GroupId: var id } => id,
        StreamsGroupCurrentMemberAssignmentKey { GroupId: var id } => id,
        _ => null,
    };

    public static GroupRecord NextEpoch(StreamsGroup group, StreamsInputs inputs) => new(
        new StreamsGroupMetadataKey { GroupId = group.Id },
        new StreamsGroupMetadataValue
        {
            Epoch = group.Epoch + 1,
            MetadataHash = inputs.TopicsHash,
            ValidatedTopologyEpoch = inputs.ValidatedTopologyEpoch,
            LastAssignmentConfigs = [new() { Key = StandbyReplicas, Value = inputs.StandbyReplicas! }],
        });

    public static GroupRecord AssignmentEpoch(StreamsGroup group, long assignedMs) => new(
        new StreamsGroupTargetAssignmentMetadataKey { GroupId = group.Id },
        new StreamsGroupTargetAssignmentMetadataValue
        {
            AssignmentEpoch = group.Epoch,
            AssignmentTimestamp = assignedMs,
        });

    public static GroupRecord Topology(string group, StreamsTopology topology) =>
        new(new StreamsGroupTopologyKey { GroupId = group }, topology.Value);

    public static GroupRecord Member(string group, StreamsMember member) => new(
        new StreamsGroupMemberMetadataKey { GroupId = group, MemberId = member.Id },
        new StreamsGroupMemberMetadataValue
        {
            InstanceId = member.InstanceId,
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            TopologyEpoch = member.TopologyEpoch,
            ProcessId = member.ProcessId,
            UserEndpoint = member.Endpoint is var (host, port) ? new() { Host = host, Port = port } : null,
            ClientTags =
            [
                .. member.Tags.Select(static it =>
                    new StreamsGroupMemberMetadataValueKeyValue { Key = it.Key, Value = it.Value }),
            ],
        });

    public static GroupRecord Target(string group, string memberId, SortedSet<StreamsTask> tasks)
    {
        return new(
            new StreamsGroupTargetAssignmentMemberKey { GroupId = group, MemberId = memberId },
            new StreamsGroupTargetAssignmentMemberValue
            {
                ActiveTasks = StreamsTask.Lists(tasks, isStandby: false, Create),
                StandbyTasks = StreamsTask.Lists(tasks, isStandby: true, Create),
            });

        static TargetTasks Create(string id, List<int> some) =>
            new() { SubtopologyId = id, Partitions = some };
    }

    public static GroupRecord Holding(string group, string memberId, Holding<StreamsTask> holding) => new(
        new StreamsGroupCurrentMemberAssignmentKey { GroupId = group, MemberId = memberId },
        new StreamsGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = holding.Epoch,
            PreviousMemberEpoch = holding.PreviousEpoch,
            State = (sbyte)(holding.State + FirstState),
            ActiveTasks = Write(holding.Assigned, isStandby: false),
            StandbyTasks = Write(holding.Assigned, isStandby: true),
            ActiveTasksPendingRevocation = Write(holding.Revoking, isStandby: false),
            StandbyTasksPendingRevocation = Write(holding.Revoking, isStandby: true),
        });

    /// <summary>Kafka's replay needs this order.</summary>
    public static IEnumerable<GroupRecord> DeleteMember(string group, string memberId) =>
    [
        new(new StreamsGroupCurrentMemberAssignmentKey { GroupId = group, MemberId = memberId }, null),
        new(new StreamsGroupTargetAssignmentMemberKey { GroupId = group, MemberId = memberId }, null),
        new(new StreamsGroupMemberMetadataKey { GroupId = group, MemberId = memberId }, null),
    ];

    /// <summary>Returns the tombstones of an empty group. The last record represents the group.</summary>
    public static IReadOnlyList<GroupRecord> Delete(string group) =>
    [
        new(new StreamsGroupTargetAssignmentMetadataKey { GroupId = group }, null),
        new(new StreamsGroupTopologyKey { GroupId = group }, null),
        new(new StreamsGroupMetadataKey { GroupId = group }, null),
    ];

    public static StreamsInputs Read(StreamsGroupMetadataValue value) => new(
        value.MetadataHash,
        value.ValidatedTopologyEpoch,
        value.LastAssignmentConfigs?.Find(static it => it.Key == StandbyReplicas)?.Value);

    public static StreamsMember? Read(string memberId, StreamsGroupMemberMetadataValue? value) =>
        value is null ? null : new StreamsMember(memberId)
        {
            InstanceId = value.InstanceId,
            ProcessId = value.ProcessId,
            Endpoint = value.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port) : null,
            RackId = value.RackId,
            ClientId = value.ClientId,
            ClientHost = value.ClientHost,
            Tags = value.ClientTags.ConvertAll(static it => (it.Key, it.Value)),
            RebalanceTimeoutMs = value.RebalanceTimeoutMs,
            TopologyEpoch = value.TopologyEpoch,
        };

    public static ImmutableSortedSet<StreamsTask>? Read(StreamsGroupTargetAssignmentMemberValue? value)
    {
        return value is null
            ? null
            : [.. Tasks(value.ActiveTasks, false), .. Tasks(value.StandbyTasks, true)];

        static IEnumerable<StreamsTask> Tasks(List<TargetTasks> lists, bool isStandby) =>
            lists.SelectMany(it => StreamsTask.Of(it.SubtopologyId, it.Partitions, isStandby));
    }

    public static Holding<StreamsTask>? Read(StreamsGroupCurrentMemberAssignmentValue? value) =>
        value is null ? null : new(
            value.MemberEpoch,
            value.PreviousMemberEpoch,
            (MemberState)(value.State - FirstState),
            Read(value.ActiveTasks, value.StandbyTasks, value.MemberEpoch),
            Read(value.ActiveTasksPendingRevocation, value.StandbyTasksPendingRevocation, value.MemberEpoch));

    private static List<HeldTasks> Write(ImmutableSortedDictionary<StreamsTask, int> tasks, bool isStandby) =>
        StreamsTask.Lists(tasks.Keys, isStandby, (id, partitions) => new HeldTasks
        {
            SubtopologyId = id,
            Partitions = partitions,
            AssignmentEpochs = isStandby ? [] : partitions.ConvertAll(it => tasks[new StreamsTask(id, it)]),
        });

    /// <summary>A task without an assignment epoch, such as a standby, gets the member epoch.</summary>
    private static ImmutableSortedDictionary<StreamsTask, int> Read(
        List<HeldTasks> active, List<HeldTasks> standby, int epoch)
    {
        return ImmutableSortedDictionary<StreamsTask, int>.Empty
            .SetItems(active.SelectMany(it => Tasks(it, isStandby: false)))
            .SetItems(standby.SelectMany(it => Tasks(it, isStandby: true)));

        IEnumerable<KeyValuePair<StreamsTask, int>> Tasks(HeldTasks list, bool isStandby) =>
            StreamsTask.Of(list.SubtopologyId, list.Partitions, isStandby).Select((task, i) =>
                KeyValuePair.Create(
                    task, i < list.AssignmentEpochs?.Count ? list.AssignmentEpochs[i] : epoch));
    }
}
