using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>Checks how one accepted heartbeat moves the epochs and the timer of a share group.</summary>
internal sealed class ShareEpochChecks(
    ShareBroker broker, ShareGroup group, ShareGroupHeartbeatRequest request)
{
    private readonly int _epoch = group.Epoch;
    private readonly int _assignmentEpoch = group.AssignmentEpoch;
    private readonly long _assignmentAgeMs = broker.WallMs - group.AssignedMs;
    private readonly ShareAssignment _had = group.AssignmentOf(request.MemberId);

    private readonly bool _changesGroup = request.MemberEpoch < 0
        || !group.Members.TryGetValue(request.MemberId, out var known)
        || request.SubscribedTopicNames?.ToHashSet().SetEquals(known.SubscribedTopicNames) == false;

    /// <summary>Call after the handler. Returns null if all is right.</summary>
    public string? Problem(Group live)
    {
        if (_changesGroup && group.Epoch <= _epoch)
        {
            return "changes its members or subscriptions within an epoch";
        }
        if (request.MemberEpoch < 0)
        {
            return null;
        }
        var has = group.AssignmentOf(request.MemberId);
        if (has.PreviousEpoch != (has.Epoch == _had.Epoch ? _had.PreviousEpoch : _had.Epoch))
        {
            return $"has the previous epoch {has.PreviousEpoch} for a member that comes from {_had.Epoch}";
        }
        var sessionEnd = broker.Now.PlusMs(broker.Number(group.Id, "session.timeout.ms", 45_000));
        var deadline = live.Members.NextDeadline;
        if ((group.Members.Count == 1 && deadline != sessionEnd) || deadline > sessionEnd)
        {
            return $"has its next deadline at {deadline}, but the member's session ends at {sessionEnd}";
        }
        return ProblemOfAssignment();
    }

    private string? ProblemOfAssignment()
    {
        if (_assignmentAgeMs >= 0
            && _assignmentAgeMs < broker.Number(group.Id, "assignment.interval.ms", 1_000))
        {
            return group.AssignmentEpoch == _assignmentEpoch ? null : "assigns within the interval";
        }
        var needed = _changesGroup ? _epoch + 1 : _epoch;
        return group.AssignmentEpoch >= needed ? null : "leaves its target assignment outdated";
    }
}
