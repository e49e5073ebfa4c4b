using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Groups;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>Decides which error a StreamsGroupHeartbeat request must get.</summary>
internal sealed class StreamsAdmission(StreamsContract group, CoordinatorTerm term)
{
    private readonly RecordCopies _copies = new();

    public bool IsEnabled => term.Image.FeatureLevel(Features.StreamsVersion) > 0
        && term.Node.Values.InForce.Text("group.coordinator.rebalance.protocols")!
            .Contains("streams", StringComparison.Ordinal);

    public static List<StreamsTask>? OwnedIn(StreamsGroupHeartbeatRequest request) =>
        request is { ActiveTasks: { } active, StandbyTasks: { } standby }
            ? StreamsReplies.Tasks(active, standby, static it => (it.SubtopologyId, it.Partitions))
            : null;

    /// <param name="request">A request with at most one flaw.</param>
    /// <param name="isVacant">Whether the group id is unused, or that of an empty classic group.</param>
    public ErrorCode ErrorOf(StreamsGroupHeartbeatRequest request, bool isVacant) =>
        !IsEnabled ? ErrorCode.UnsupportedVersion
        : !IsWellFormed(request) ? ErrorCode.InvalidRequest
        : request.Topology is { } topology && IsFlawed(topology) ? ErrorCode.StreamsInvalidTopology
        : group.State is not { } state
            ? isVacant && request.MemberEpoch == 0 ? ErrorCode.None : ErrorCode.GroupIdNotFound
        : request.MemberEpoch == 0 ? OfJoin(request, state)
        : state.Find(request.MemberId) is not { } member ? ErrorCode.UnknownMemberId
        : request.MemberEpoch < 0 ? ErrorCode.None
        : OfMember(request, member);

    private static bool IsWellFormed(StreamsGroupHeartbeatRequest it) =>
        it is { MemberId: not ("" or " "), RackId: not "", InstanceId: null }
        && it is { TaskOffsets: null, TaskEndOffsets: null }
        && (it.MemberEpoch == 0
            ? it is { RebalanceTimeoutMs: >= 0, ActiveTasks: [], StandbyTasks: [], WarmupTasks: [] }
                && it.Topology?.Subtopologies.TrueForAll(static part => part.SourceTopicRegex is []) == true
            : it is { MemberEpoch: >= -1, Topology: null }
                && (it.ActiveTasks, it.StandbyTasks, it.WarmupTasks) is (null, null, null) or ({ }, { }, []));

    private static bool IsFlawed(StreamsGroupHeartbeatRequestTopology topology) =>
        topology.Epoch < 0 || topology.Subtopologies[^1].SubtopologyId.TrimEnd() == SampleTopology.FlawedId;

    private ErrorCode OfJoin(StreamsGroupHeartbeatRequest request, StreamsSnapshot state) =>
        state.Find(request.MemberId) is null && state.Members.Count >= term.Setting("group.streams.max.size")
            ? ErrorCode.GroupMaxSizeReached
        : request.Topology!.Epoch < state.Topology!.Epoch
            || BytesOf(StreamsTopology.Of(request.Topology).Value) == BytesOf(state.Topology) ? ErrorCode.None
        : ErrorCode.InvalidRequest;

    private ErrorCode OfMember(StreamsGroupHeartbeatRequest request, ThreadSnapshot member)
    {
        var (owned, world) = (OwnedIn(request), group.World);
        var hasMissedResponse = request.MemberEpoch == member.Holding.PreviousEpoch
            && owned?.Except(member.Holding.Assigned.Keys).Any() == false;
        var hasUnknown = owned?.Except(member.Held).Any(it => !world.Tasks.Contains(it.Active)) == true;
        return request.MemberEpoch != member.Holding.Epoch && !hasMissedResponse ? ErrorCode.FencedMemberEpoch
            : hasUnknown && world.Obstacle is null ? ErrorCode.InvalidRequest
            : ErrorCode.None;
    }

    private string BytesOf(StreamsGroupTopologyValue topology)
    {
        var parts = topology.Subtopologies.OrderBy(static it => it.SubtopologyId, StringComparer.Ordinal);
        var sorted = new StreamsGroupTopologyValue { Epoch = topology.Epoch, Subtopologies = [.. parts] };
        return _copies.Of(new GroupRecord(new StreamsGroupTopologyKey(), sorted)).Bytes;
    }
}
