using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>
/// Handles ConsumerGroupHeartbeat for one group (KIP-848). Validates the member id, instance id and epoch,
/// then adds, updates or removes the member, and responds with its assignment.
/// </summary>
internal sealed class ConsumerHeartbeats(
    ConsumerGroup group, MemberProgress progress, GroupTerms terms, IGroupHost host)
{
    public void Heartbeat(ConsumerWish wish, Action<ConsumerAnswer> reply)
    {
        if (Refusal(wish) is { } refusal)
        {
            reply(refusal);
            return;
        }
        var changes = new GroupChanges(group);
        var answer = wish.MemberEpoch < ConsumerWish.Joins ? Leave(wish, changes) : Stay(wish, changes);
        // Respond only after the records are committed, so that the member never sees state that can still be
        // lost.
        host.Write(changes.Records, error => reply(error == ErrorCode.None
            ? answer
            : new ConsumerAnswer(error, "another broker coordinates the group now")));
    }

    /// <summary>Validates a heartbeat. Returns the error response, or null if it is valid.</summary>
    public ConsumerAnswer? Refusal(ConsumerWish wish)
    {
        if (group.Find(wish.MemberId) is null && wish.MemberEpoch == ConsumerWish.Joins)
        {
            var isReplacing = wish.InstanceId is { } name && group.MemberOf(name) is not null;
            if (!isReplacing && group.Members.Count >= terms.ConsumersMax)
            {
                return new ConsumerAnswer(
                    ErrorCode.GroupMaxSizeReached,
                    $"the group has {terms.ConsumersMax} members, as many as group.consumer.max.size allows");
            }
        }
        if (wish.InstanceId is { } instance)
        {
            return RefusalOfInstance(wish, instance);
        }
        if (wish.MemberEpoch == ConsumerWish.Joins)
        {
            return null;
        }
        return group.Find(wish.MemberId) is null ? Unknown(wish.MemberId) : RefusalOfEpoch(wish);
    }

    private ConsumerAnswer Stay(ConsumerWish wish, GroupChanges changes)
    {
        var before = group.AssignmentOf(wish.MemberId).Assigned;
        var replaced = wish.InstanceId is { } instance ? group.MemberOf(instance) : null;
        var hasChanged = Admit(wish, changes);
        if (replaced is not null && replaced != wish.MemberId)
        {
            progress.Sessions.Forget(replaced);
        }
        progress.Advance(wish.MemberId, wish.Owned, hasChanged, changes);
        var now = group.AssignmentOf(wish.MemberId);
        return new ConsumerAnswer(ErrorCode.None)
        {
            MemberId = wish.MemberId,
            MemberEpoch = now.Epoch,
            HeartbeatIntervalMs = host.TermsOf(group.Id).HeartbeatIntervalMs,
            Assignment = wish.IsFull || !now.Assigned.Keys.SequenceEqual(before.Keys)
                ? [.. now.Assigned.Keys]
                : null,
        };
    }

    private ConsumerAnswer Leave(ConsumerWish wish, GroupChanges changes)
    {
        if (wish.MemberEpoch == ConsumerWish.LeavesForAWhile)
        {
            SendAway(wish.MemberId, changes);
            progress.Renew(wish.MemberId);
            progress.Sessions.OnDone(wish.MemberId);    // the member stopped consuming: nothing to revoke
        }
        else
        {
            progress.Remove([wish.MemberId], changes);
        }
        return new ConsumerAnswer(ErrorCode.None)
        {
            MemberId = wish.MemberId,
            MemberEpoch = wish.MemberEpoch,
        };
    }

    /// <summary>
    /// Adds or updates the member. Returns true if the group needs a new target assignment.
    /// </summary>
    private bool Admit(ConsumerWish wish, GroupChanges changes)
    {
        var known = group.Find(wish.MemberId);
        if (wish is { MemberEpoch: ConsumerWish.Joins, InstanceId: { } instance }
            && group.MemberOf(instance) is { } former
            && former != wish.MemberId)
        {
            known = Replace(group.Find(former)!, wish.MemberId, changes);
        }
        var member = Updated(known ?? new ConsumerMember(wish.MemberId), wish);
        if (known is null || !member.IsSameAs(known))
        {
            changes.Add(ConsumerRecords.Member(group.Id, member));
        }
        return known is null || !member.HasSameSubscription(known);
    }

    /// <summary>
    /// Records that a static member has left temporarily. The member keeps its assignment until its session
    /// expires.
    /// </summary>
    private void SendAway(string memberId, GroupChanges changes)
    {
        var assignment = group.AssignmentOf(memberId) with
        {
            Epoch = MemberAssignment.AwayEpoch,
            PreviousEpoch = group.AssignmentOf(memberId).Epoch,
            State = MemberState.Stable,
            Revoking = MemberAssignment.None.Revoking,
        };
        changes.Add(ConsumerRecords.Assignment(group.Id, memberId, assignment));
    }

    private static ConsumerAnswer Unknown(string memberId) => new(
        ErrorCode.UnknownMemberId,
        $"'{memberId}' is not a member of the group: its session may have ended; join again");

    private ConsumerAnswer? RefusalOfInstance(ConsumerWish wish, string instance)
    {
        var known = group.MemberOf(instance);
        if (wish.MemberEpoch == ConsumerWish.Joins)
        {
            // A process may rejoin with its own member id. A classic static member can always be replaced,
            // because it sends no LeaveGroup when it restarts to upgrade to this protocol.
            return known is null
                || known == wish.MemberId
                || group.Find(known)!.Classic is not null
                || group.AssignmentOf(known).Epoch == MemberAssignment.AwayEpoch
                ? null
                : new ConsumerAnswer(
                    ErrorCode.UnreleasedInstanceId,
                    $"the instance '{instance}' is in the group as '{known}': end that consumer first, or "
                    + "give this one a group.instance.id of its own");
        }
        if (known is null)
        {
            return new ConsumerAnswer(
                ErrorCode.UnknownMemberId, $"the instance '{instance}' is not in the group; join again");
        }
        if (known != wish.MemberId)
        {
            return new ConsumerAnswer(
                ErrorCode.FencedInstanceId, $"another consumer is the instance '{instance}' now: '{known}'");
        }
        return wish.MemberEpoch < 0 ? null : RefusalOfEpoch(wish);
    }

    /// <summary>
    /// Validates the member epoch. The previous epoch is accepted if the member owns only partitions of its
    /// current assignment, because the member may have missed the last response.
    /// </summary>
    private ConsumerAnswer? RefusalOfEpoch(ConsumerWish wish)
    {
        var assignment = group.AssignmentOf(wish.MemberId);
        if (wish.MemberEpoch < 0
            || wish.MemberEpoch == assignment.Epoch
            || (wish.MemberEpoch == assignment.PreviousEpoch
                && wish.MemberEpoch < assignment.Epoch
                && wish.Owned is { } owned
                && owned.All(assignment.Assigned.ContainsKey)))
        {
            return null;
        }
        return new ConsumerAnswer(
            ErrorCode.FencedMemberEpoch,
            $"the member is in epoch {assignment.Epoch}, not {wish.MemberEpoch}: it has to give up all "
            + "partitions and join again");
    }

    private ConsumerMember Replace(ConsumerMember former, string memberId, GroupChanges changes)
    {
        var target = group.TargetOf(former.Id);
        var assignment = group.AssignmentOf(former.Id) with { Epoch = 0, PreviousEpoch = 0 };
        changes.Add(ConsumerRecords.DeleteMember(group.Id, former.Id));
        var member = former with { Id = memberId };
        changes.Add(ConsumerRecords.Member(group.Id, member));
        changes.Add(ConsumerRecords.Target(group.Id, memberId, target));
        changes.Add(ConsumerRecords.Assignment(group.Id, memberId, assignment));
        return member;
    }

    private static ConsumerMember Updated(ConsumerMember member, ConsumerWish wish) => member with
    {
        InstanceId = wish.InstanceId ?? member.InstanceId,
        RackId = wish.RackId ?? member.RackId,
        ClientId = wish.ClientId,
        ClientHost = wish.ClientHost,
        RebalanceTimeoutMs = wish.RebalanceTimeoutMs ?? member.RebalanceTimeoutMs,
        Topics = wish.Topics is { } topics
            ? [.. new SortedSet<string>(topics, StringComparer.Ordinal)]
            : member.Topics,
        Pattern = wish.Pattern ?? member.Pattern,
        Assignor = wish.Assignor ?? member.Assignor,
        Classic = null,
    };
}
