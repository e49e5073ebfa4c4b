using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>Moves the members of a streams group toward their targets, and removes late members.</summary>
internal sealed class StreamsProgress(StreamsGroup group, StreamsTargets targets, IGroupHost host)
{
    private readonly ConsumerSessions _sessions = new();

    public Instant NextDeadline => _sessions.NextDeadline;

    /// <summary>Takes one step of the member's reconciliation, and renews its session.</summary>
    /// <param name="member">The sender of a heartbeat.</param>
    /// <param name="owned">The tasks that the member reports; null if it did not send them.</param>
    /// <param name="changes">Collects the resulting records.</param>
    public void Advance(StreamsMember member, IReadOnlySet<StreamsTask>? owned, GroupChanges changes)
    {
        Invariant.Assert(group.Find(member.Id) is not null);
        var before = group.HoldingOf(member.Id);
        var next = group.IsReconciled(member) ? before : new Reconciliation<StreamsTask>(
            group.AssignmentEpoch, group.TargetOf(member.Id), owned, task => group.IsTaken(task, member))
            .Next(before);
        if (!ReferenceEquals(next, before))
        {
            AssertLegal(member, before, next);
            changes.Add(StreamsRecords.Holding(group.Id, member.Id, next));
            RestartRebalanceTimeout(member);
        }
        Renew(member);
    }

    public void RestartTimeouts()
    {
        foreach (var member in group.Members)
        {
            Renew(member);
            RestartRebalanceTimeout(member);
        }
    }

    public void RemoveLate(GroupChanges changes) => Remove(_sessions.Late(host.Now), changes);

    public void Remove(IReadOnlyCollection<string> memberIds, GroupChanges changes)
    {
        foreach (var memberId in memberIds)
        {
            Delete(memberId, changes);
        }
        targets.Update(haveMembersChanged: memberIds.Count > 0, changes);
    }

    /// <summary>Removes a member without a new group epoch.</summary>
    public void Delete(string memberId, GroupChanges changes)
    {
        Invariant.Assert(group.Find(memberId) is not null);
        _sessions.Forget(memberId);
        targets.ForgetOffsets(memberId);
        changes.Add(StreamsRecords.DeleteMember(group.Id, memberId));
        Invariant.Assert(group.Find(memberId) is null);
    }

    public void RestartRebalanceTimeout(StreamsMember member)
    {
        _sessions.OnDone(member.Id);
        if (group.HoldingOf(member.Id).State == MemberState.UnrevokedPartitions)
        {
            _sessions.Await(member.Id, host.Now.PlusMs(member.RebalanceTimeoutMs));
        }
    }

    /// <summary>A member keeps its epoch and gets no task until it has closed its revoked tasks.</summary>
    private void AssertLegal(StreamsMember member, Holding<StreamsTask> before, Holding<StreamsTask> next)
    {
        var isRevoking = next.State == MemberState.UnrevokedPartitions;
        Invariant.Assert(isRevoking == next.Revoking.Count > 0);
        Invariant.Assert(next.Epoch == (isRevoking ? before.Epoch : group.AssignmentEpoch));
        foreach (var task in next.Assigned.Keys)
        {
            Invariant.Assert(group.TargetOf(member.Id).Contains(task));
            Invariant.Assert(
                before.Assigned.ContainsKey(task) || (!isRevoking && !group.IsTaken(task, member)));
        }
    }

    private void Renew(StreamsMember member) =>
        _sessions.Renew(member.Id, host.Now.PlusMs(targets.Settings.SessionTimeoutMs));
}
