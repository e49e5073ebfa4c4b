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
    /// <param name="version">The request's version.</param>
    /// <param name="isVacant">Whether the group id is unused, or that of an empty classic group.</param>
    public ErrorCode ErrorOf(StreamsGroupHeartbeatRequest request, short version, bool isVacant) =>
        !IsEnabled ? ErrorCode.UnsupportedVersion
        : !IsWellFormed(request, version) ? ErrorCode.InvalidRequest
        : request.Topology is { } topology && IsFlawed(topology) ? ErrorCode.StreamsInvalidTopology
        : group.State is not { } state
            ? isVacant && request.MemberEpoch == 0 ? ErrorCode.None : ErrorCode.GroupIdNotFound
        : OfInstance(request, state) is not ErrorCode.None and var error ? error
        : request.MemberEpoch == 0 ? OfJoin(request, state)
        : state.Find(request.MemberId) is not { } member ? ErrorCode.UnknownMemberId
        : request.MemberEpoch < 0 ? ErrorCode.None
        : OfMember(request, member);

    private static ErrorCode OfInstance(StreamsGroupHeartbeatRequest request, StreamsSnapshot state)
    {
        var owner = state.FindInstance(request.InstanceId);
        return request.InstanceId is null || owner?.Profile.Id == request.MemberId ? ErrorCode.None
            : request.MemberEpoch != 0 ? (
                owner is null ? ErrorCode.UnknownMemberId : ErrorCode.FencedInstanceId)
            : owner?.Holding.Epoch >= 0 ? ErrorCode.UnreleasedInstanceId
            : state.Find(request.MemberId) is null ? ErrorCode.None
            : ErrorCode.InvalidRequest;
    }

    private static bool IsWellFormed(StreamsGroupHeartbeatRequest it, short version) =>
        it is { MemberId: not ("" or " "), RackId: not "" }
        && (version > 0 || it is { InstanceId: null, TaskOffsets: null, TaskEndOffsets: null })
        && (it.MemberEpoch == 0
            ? it is { RebalanceTimeoutMs: >= 0, ActiveTasks: [], StandbyTasks: [], WarmupTasks: [] }
                && it.Topology?.Subtopologies.TrueForAll(static part => part.SourceTopicRegex is []) == true
            : it.Topology is null && it.MemberEpoch >= (it.InstanceId is null ? -1 : -2)
                && (it.ActiveTasks, it.StandbyTasks, it.WarmupTasks) is (null, null, null) or ({ }, { }, []));

    private static bool IsFlawed(StreamsGroupHeartbeatRequestTopology topology) =>
        topology.Epoch < 0 || topology.Subtopologies[^1].SubtopologyId.TrimEnd() == SampleTopology.FlawedId;

    private ErrorCode OfJoin(StreamsGroupHeartbeatRequest request, StreamsSnapshot state) =>
        (state.Find(request.MemberId) ?? state.FindInstance(request.InstanceId)) is null
            && state.Members.Count >= term.Setting("group.streams.max.size")
            ? ErrorCode.GroupMaxSizeReached
        : request.Topology!.Epoch < state.Topology!.Epoch
            || BytesOf(StreamsTopology.Of(request.Topology).Value) == BytesOf(state.Topology) ? ErrorCode.None
        : ErrorCode.InvalidRequest;

    private ErrorCode OfMember(StreamsGroupHeartbeatRequest request, ThreadSnapshot member)
    {
        var (owned, world) = (OwnedIn(request), group.World);
        var hasMissedResponse = request.MemberEpoch == member.Holding.PreviousEpoch
            && member.Holding.Epoch > 0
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
