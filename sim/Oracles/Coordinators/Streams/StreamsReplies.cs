using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// States the content of the responses of a streams group. Each method captures the state now, and returns
/// the check of the later response.
/// </summary>
internal sealed class StreamsReplies(StreamsContract group, CoordinatorTerm term)
{
    private const string Promise = ModelGroup.Contract;

    private readonly Dictionary<int, string> _endpoints = new() { [0] = "" };    // by their epoch

    public static List<StreamsTask>? TasksOf(StreamsGroupHeartbeatResponse told) =>
        told is { ActiveTasks: { } active, StandbyTasks: { } standby, WarmupTasks: [] }
            ? Tasks(active, standby, static it => (it.SubtopologyId, it.Partitions))
            : null;

    public static List<StreamsTask> TasksOf(StreamsGroupDescribeResponseAssignment told) =>
        Tasks(told.ActiveTasks, told.StandbyTasks, static it => (it.SubtopologyId, it.Partitions));

    public Action<StreamsGroupHeartbeatResponse> ToHeartbeat(
        StreamsGroupHeartbeatRequest request, short version, ThreadSnapshot? before)
    {
        var (state, world) = (group.State!, group.World);
        if (state.Find(request.MemberId) is not { Holding.Epoch: >= 0 } member)
        {
            return told => term.Same(
                Promise, "the member", (request.MemberId, request.MemberEpoch), (
                    told.MemberId, told.MemberEpoch));
        }
        var head = (request.MemberId, member.Holding.Epoch, (int)world.Bounded("heartbeat.interval.ms"));
        var tasks = member.Holding.Assigned.Keys.ToList();
        var knowsTasks = request.MemberEpoch > 0 && tasks.SequenceEqual(before!.Holding.Assigned.Keys)
            && tasks.SequenceEqual(StreamsAdmission.OwnedIn(request) ?? tasks);
        StreamsStatus?[] statuses =
        [
            member.Profile.TopologyEpoch < state.Topology!.Epoch ? StreamsStatus.StaleTopology : null,
            state.AssignmentEpoch < state.Epoch ? StreamsStatus.AssignmentDelayed : null,
            world.Obstacle,
            group.IsShuttingDown ? StreamsStatus.ShutdownApplication : null,
            version > 0 && world.RequiredTag is [_, ..] tag && !member.Profile.Tags.Any(it => it.Key == tag)
                ? StreamsStatus.MissingClientTags
                : null,
        ];
        var endpoints = EndpointsOf(state, world);
        return told =>
        {
            term.Same(
                Promise, "the member", head, (told.MemberId, told.MemberEpoch, told.HeartbeatIntervalMs));
            term.Same(Promise, "leaving out the tasks", knowsTasks, TasksOf(told) is null);
            term.SameItems(Promise, "the tasks", tasks, TasksOf(told) ?? tasks);
            term.SameItems(
                Promise, "the statuses",
                statuses.OfType<StreamsStatus>(),
                told.Status!.Select(static it => (StreamsStatus)it.StatusCode));
            CheckEndpoints(endpoints, request.EndpointInformationEpoch, told);
        };
    }

    public Action<StreamsGroupDescribeResponseDescribedGroup> ToDescribe()
    {
        var (state, world) = (group.State!, group.World);
        var name = state.Members switch
        {
            [] => "Empty",
            _ when world.Obstacle is not null => "NotReady",
            _ when state.AssignmentEpoch < state.Epoch => "Assigning",
            var all when all.TrueForAll(it => it.Holding.Epoch == state.Epoch
                && it.Holding.State == MemberState.Stable) => "Stable",
            _ => "Reconciling",
        };
        var parts = world.Parts.ConvertAll(part => Words(
            part.SubtopologyId, Words(part.SourceTopics), Words(part.RepartitionSinkTopics),
            Words(part.RepartitionSourceTopics.Select(Topic)),
            Words(part.StateChangelogTopics.Select(Topic))));
        var members = state.Members.Select(static it => Words(
            ThreadSnapshot.TextOf(it.Profile with { RebalanceTimeoutMs = 0 }), $"{it.Holding.Epoch}",
            Words(it.Holding.Assigned.Keys), Words<StreamsTask>(it.Target)));
        return told =>
        {
            term.Same(
                Promise, "the group", (name, state.Epoch, state.AssignmentEpoch, state.Topology!.Epoch),
                (told.GroupState, told.GroupEpoch, told.AssignmentEpoch, told.Topology!.Epoch));
            term.SameItems(Promise, "the subtopologies", parts, told.Topology.Subtopologies!.Select(TextOf));
            term.SameItems(Promise, "the members", members, told.Members.Select(TextOf));
        };

        string Topic(StreamsGroupTopologyValueTopicInfo it) =>
            $"{it.Name} {(world.Obstacle is null ? world.PartitionsOf(it.Name) : it.Partitions)} "
            + $"{it.ReplicationFactor} {Words(it.TopicConfigs.Select(static one => (one.Key, one.Value)))}";
    }

    /// <summary>
    /// A member keeps its endpoints while their epoch stays, so an epoch must have one meaning.
    /// </summary>
    private void CheckEndpoints(string expected, int knownEpoch, StreamsGroupHeartbeatResponse told)
    {
        var (epoch, sent) = (told.EndpointInformationEpoch, told.PartitionsByUserEndpoint);
        _endpoints.TryAdd(epoch, expected);
        term.Same(Promise, $"the endpoints of epoch {epoch}", expected, _endpoints[epoch]);
        var found = sent is null ? null : string.Concat(
            from it in sent
            let copies = Tasks(it.ActivePartitions, it.StandbyPartitions, one => (one.Topic, one.Partitions))
            select $"{(it.UserEndpoint.Host, it.UserEndpoint.Port)} {Words(copies)}");
        term.Same(Promise, "the endpoints", epoch == knownEpoch ? null : expected, found);
    }

    private static string EndpointsOf(StreamsSnapshot state, StreamsWorld world) => string.Concat(
        from member in state.Members
        where member.Profile.Endpoint is not null
        group member by member.Profile.Endpoint into instance
        let copies = from task in instance.SelectMany(static it => it.Holding.Assigned.Keys).Distinct()
                     from topic in world.InputsOf(task.Subtopology)
                     where task.Partition < world.PartitionsOf(topic)
                     select task with { Subtopology = topic }
        select $"{instance.Key} {Words(copies.Order())}");

    private static string TextOf(StreamsGroupDescribeResponseSubtopology told) => Words(
        told.SubtopologyId, Words(told.SourceTopics), Words(told.RepartitionSinkTopics),
        Words(told.RepartitionSourceTopics.Select(TextOf)), Words(told.StateChangelogTopics.Select(TextOf)));

    private static string TextOf(StreamsGroupDescribeResponseTopicInfo it) => $"{it.Name} {it.Partitions} "
        + $"{it.ReplicationFactor} {Words(it.TopicConfigs.Select(static one => (one.Key, one.Value)))}";

    private static string TextOf(StreamsGroupDescribeResponseMember told)
    {
        var profile = new StreamsMember(told.MemberId)
        {
            Tags = [.. told.ClientTags.Select(static it => (it.Key, it.Value))],
            ClientId = told.ClientId,
            ClientHost = told.ClientHost,
            InstanceId = told.InstanceId,
            RackId = told.RackId,
            Endpoint = told.UserEndpoint is { } at ? (at.Host, at.Port) : null,
            ProcessId = told.ProcessId,
            TopologyEpoch = told.TopologyEpoch,
        };
        return Words(
            ThreadSnapshot.TextOf(profile), $"{told.MemberEpoch}",
            Words(TasksOf(told.Assignment)), Words(TasksOf(told.TargetAssignment)));
    }

    public static List<StreamsTask> Tasks<T>(
        List<T> active, List<T> standby, Func<T, (string Id, List<int> Partitions)> read) =>
    [
        .. active.Concat(standby).Select(read)
            .SelectMany((it, i) => StreamsTask.Of(it.Id, it.Partitions, isStandby: i >= active.Count))
            .Order(),
    ];

    private static string Words<T>(params IEnumerable<T> items) => $"[{string.Join(", ", items)}]";
}
