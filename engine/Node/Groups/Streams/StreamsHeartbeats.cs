using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>Handles StreamsGroupHeartbeat for one group.</summary>
internal sealed class StreamsHeartbeats(
    StreamsGroup group, StreamsTargets targets, StreamsProgress progress, IGroupHost host)
{
    private readonly StreamsEndpoints _endpoints = new(group, host);
    private readonly StreamsInstances _instances = new(group, progress);

    // The first member that has asked for a shutdown since the group was empty. No record stores it.
    private string? _shutdownBy;

    /// <summary>Returns the error response, or null if the group accepts the heartbeat.</summary>
    public StreamsGroupHeartbeatResponse? Refusal(StreamsHeartbeat beat) =>
        _instances.Refusal(beat) is { } refusal ? refusal
        : beat.IsJoining ? RefusalOfJoin(beat)
        : group.Find(beat.Request.MemberId) is null ? StreamsHeartbeat.Refusal(
            ErrorCode.UnknownMemberId,
            $"'{beat.Request.MemberId}' is not a member of the group: its session may have ended; join again")
        : beat.Request.MemberEpoch <= HeartbeatCommand.Leaves ? null
        : RefusalOfMember(beat);

    /// <summary>Applies an accepted heartbeat. The response must wait until the changes commit.</summary>
    public StreamsGroupHeartbeatResponse Apply(StreamsHeartbeat beat, GroupChanges changes)
    {
        var request = beat.Request;
        Invariant.Assert(beat.IsJoining || group.Find(request.MemberId) is not null);
        if (group.Members.Count == 0)
        {
            _shutdownBy = null;
            targets.OnFirstMember();
        }
        _shutdownBy ??= request.ShutdownApplication ? request.MemberId : null;
        if (request.MemberEpoch == HeartbeatCommand.Leaves)
        {
            progress.Remove([request.MemberId], changes);
            return new() { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch };
        }
        if (request.MemberEpoch == HeartbeatCommand.LeavesTemporarily)
        {
            _instances.LeaveTemporarily(request.MemberId, changes);
            return new() { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch };
        }
        if (beat.IsJoining)
        {
            _instances.TakeOver(request, changes);
        }
        var before = group.HoldingOf(request.MemberId);
        var member = Admit(beat, changes);
        progress.Advance(member, beat.Owned, changes);
        return Response(beat, member, before);
    }

    private StreamsGroupHeartbeatResponse? RefusalOfJoin(StreamsHeartbeat beat)
    {
        var member = group.Find(beat.Request.MemberId) ?? _instances.OwnerOf(beat.Request);
        if (member is null && group.Members.Count >= targets.Settings.MembersMax)
        {
            return StreamsHeartbeat.Refusal(
                ErrorCode.GroupMaxSizeReached,
                $"the group has reached group.streams.max.size, which is {targets.Settings.MembersMax}");
        }
        var sent = beat.Topology!;
        return group.Topology is not { } known || sent.Value.Epoch < known.Value.Epoch || sent.IsSameAs(known)
            ? null
            : StreamsHeartbeat.Refusal(
                ErrorCode.InvalidRequest,
                "the topology differs from that of the group, which cannot change; use another "
                + "application.id, or export the group's offsets and delete the group");
    }

    private StreamsGroupHeartbeatResponse? RefusalOfMember(StreamsHeartbeat beat)
    {
        var holding = group.HoldingOf(beat.Request.MemberId);
        if (!holding.Accepts(beat.Request.MemberEpoch, beat.Owned))
        {
            return StreamsHeartbeat.Refusal(
                ErrorCode.FencedMemberEpoch,
                $"the member is in epoch {holding.Epoch}, not {beat.Request.MemberEpoch}: it must abandon "
                + "all tasks and join again");
        }
        // A member may still hold a task of a topic that was recreated with fewer partitions.
        var layout = targets.Layout;
        var unknown = beat.Owned?.Where(it => !layout.Has(it) && !holding.HasOwnedSince(it, holding.Epoch));
        return layout.Obstacle is null && unknown?.Take(1).ToList() is [var task]
            ? StreamsHeartbeat.Refusal(ErrorCode.InvalidRequest, $"the topology has no task {task}")
            : null;
    }

    private StreamsMember Admit(StreamsHeartbeat beat, GroupChanges changes)
    {
        var known = group.Find(beat.Request.MemberId);
        var member = (known ?? new StreamsMember(beat.Request.MemberId)).With(beat.Request) with
        {
            ClientId = beat.ClientId,
            ClientHost = beat.ClientHost,
        };
        var hasChanged = known is null || !member.IsSameAs(known);
        if (hasChanged)
        {
            changes.Add(StreamsRecords.Member(group.Id, member));
        }
        if (beat.Topology is { } topology && group.Topology is null)
        {
            changes.Add(StreamsRecords.Topology(group.Id, topology));
        }
        targets.NoteOffsets(beat.Request);
        targets.Update(known is { InstanceId: not null } ? !member.IsPlacedLike(known) : hasChanged, changes);
        return member;
    }

    private StreamsGroupHeartbeatResponse Response(
        StreamsHeartbeat beat, StreamsMember member, Holding<StreamsTask> before)
    {
        var holding = group.HoldingOf(member.Id);
        var response = new StreamsGroupHeartbeatResponse
        {
            MemberId = member.Id,
            MemberEpoch = holding.Epoch,
            HeartbeatIntervalMs = targets.Settings.HeartbeatIntervalMs,
            TaskOffsetIntervalMs = beat.Version > 0 ? StreamsSettings.TaskOffsetIntervalMs : 0,
            AcceptableRecoveryLag = StreamsSettings.AcceptableRecoveryLag,
            Status =
            [
                .. Statuses(member, beat.Version).Select(static it => new StreamsGroupHeartbeatResponseStatus
                {
                    StatusCode = (sbyte)it.Code,
                    StatusDetail = ErrorText.Short(it.Detail),
                }),
            ],
        };
        // A member that reports other tasks may have missed the response with its assignment.
        var tasks = holding.Assigned.Keys.ToList();
        if (beat.IsJoining || !tasks.SequenceEqual(before.Assigned.Keys)
            || beat.Owned?.SetEquals(tasks) == false)
        {
            response.ActiveTasks = StreamsTask.Lists(tasks, isStandby: false, TaskIds);
            response.StandbyTasks = StreamsTask.Lists(tasks, isStandby: true, TaskIds);
            response.WarmupTasks = [];
        }
        _endpoints.AddTo(response, beat.Request.EndpointInformationEpoch, targets.Layout.Topology);
        return response;
    }

    private IEnumerable<(StreamsStatus Code, string Detail)> Statuses(StreamsMember member, short version)
    {
        var epoch = targets.Layout.Topology.Value.Epoch;
        if (member.TopologyEpoch < epoch)
        {
            yield return (StreamsStatus.StaleTopology,
                $"The member has topology epoch {member.TopologyEpoch}, but the group has {epoch}");
        }
        if (group.Epoch > group.AssignmentEpoch)
        {
            yield return (StreamsStatus.AssignmentDelayed,
                "Waiting for streams.initial.rebalance.delay.ms or streams.assignment.interval.ms");
        }
        if (targets.Layout.Obstacle is { } obstacle)
        {
            yield return obstacle;
        }
        if (_shutdownBy is not null)
        {
            yield return (StreamsStatus.ShutdownApplication,
                $"Member {_shutdownBy} has asked the whole application to shut down; see its log");
        }
        if (version > 0 && targets.Settings.RequiredTags.Except(member.Tags.Select(static it => it.Key))
            .ToList() is [_, ..] missing)
        {
            yield return (StreamsStatus.MissingClientTags,
                $"Set client.tag.NAME for streams.rack.aware.assignment.tags: {string.Join(", ", missing)}");
        }
    }

    private static StreamsGroupHeartbeatResponseTaskIds TaskIds(string id, List<int> partitions) =>
        new() { SubtopologyId = id, Partitions = partitions };
}
