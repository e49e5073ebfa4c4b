using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>
/// Applies the rules for the static members of a streams group. A static member keeps its tasks while it is
/// away, until its session ends or a new member id takes its place.
/// </summary>
internal sealed class StreamsInstances(StreamsGroup group, StreamsProgress progress)
{
    private const int Away = HeartbeatCommand.LeavesTemporarily;

    /// <summary>Returns the member with the request's instance id, or null.</summary>
    public StreamsMember? OwnerOf(StreamsGroupHeartbeatRequest request) =>
        request.InstanceId is not { } instance ? null
        : group.Find(request.MemberId) is { } sender && sender.InstanceId == instance ? sender
        : group.Members.FirstOrDefault(it => it.InstanceId == instance);

    /// <summary>A member may repeat its own join, because the response may be lost.</summary>
    public StreamsGroupHeartbeatResponse? Refusal(StreamsHeartbeat beat)
    {
        var (request, owner) = (beat.Request, OwnerOf(beat.Request));
        if (request.InstanceId is not { } instance || owner?.Id == request.MemberId)
        {
            return null;
        }
        var (error, reason) = (beat.IsJoining, owner) switch
        {
            (false, null) => (ErrorCode.UnknownMemberId, "is not in the group; join again"),
            (false, _) => (ErrorCode.FencedInstanceId, "belongs to another member now"),
            (true, not null) when group.HoldingOf(owner.Id).Epoch != Away => (
                ErrorCode.UnreleasedInstanceId, "is in use; stop its member, or wait until its session ends"),
            _ when group.Find(request.MemberId) is not null =>
                (ErrorCode.InvalidRequest, "differs from that of the member; join with a new member id"),
            _ => (ErrorCode.None, ""),
        };
        return error == ErrorCode.None
            ? null
            : StreamsHeartbeat.Refusal(error, $"instance '{instance}' {reason}");
    }

    /// <summary>The member has closed all tasks, so those pending revocation are free.</summary>
    public void LeaveTemporarily(string memberId, GroupChanges changes)
    {
        var held = group.HoldingOf(memberId);
        changes.Add(StreamsRecords.Holding(group.Id, memberId, held with
        {
            Epoch = Away,
            State = MemberState.Stable,
            Assigned = held.Assigned.Keys.ToImmutableSortedDictionary(static it => it, static _ => 0),
            Revoking = held.Revoking.Clear(),
        }));
        progress.RestartRebalanceTimeout(group.Find(memberId)!);
    }

    /// <summary>
    /// Gives a joining member the place of its absent predecessor. In another process it gets only the
    /// target, because that process may have copies of the tasks.
    /// </summary>
    public void TakeOver(StreamsGroupHeartbeatRequest join, GroupChanges changes)
    {
        if (OwnerOf(join) is not { } old || group.HoldingOf(old.Id) is not { Epoch: Away } held)
        {
            return;
        }
        var (id, target) = (join.MemberId, group.TargetOf(old.Id));
        var kept = (join.ProcessId ?? old.ProcessId) == old.ProcessId ? held.Assigned : held.Assigned.Clear();
        progress.Delete(old.Id, changes);
        Invariant.Assert(group.Find(id) is null);
        changes.Add(StreamsRecords.Member(group.Id, old with { Id = id, Endpoint = null }));
        changes.Add(StreamsRecords.Target(group.Id, id, [.. target]));
        changes.Add(
            StreamsRecords.Holding(group.Id, id, new(0, 0, MemberState.Stable, kept, held.Revoking.Clear())));
    }
}
