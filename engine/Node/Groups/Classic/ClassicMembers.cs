using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>
/// Members that one of them assigns to: the classic protocol, composed. A group that only keeps offsets is
/// one without members.
/// </summary>
public sealed class ClassicMembers : IGroupMembers
{
    private readonly IGroupHost _host;
    private readonly int _membersMax;
    private readonly Rebalance _rebalance;
    private readonly ClassicJoins _joins;

    public ClassicMembers(ClassicGroup group, GroupTerms terms, IGroupHost host)
    {
        (_host, _membersMax) = (host, terms.MembersMax);
        Group = group;
        _rebalance = new Rebalance(group, terms, host);
        _joins = new ClassicJoins(group, _rebalance, terms, host);
    }

    public ClassicGroup Group { get; }

    public string GroupType => "classic";

    public string ProtocolType => Group.ProtocolType ?? "";

    public string StateName => $"{Group.State}";

    public bool IsEmpty => Group.State == ClassicState.Empty;

    public bool IsRebalancing =>
        Group.State is ClassicState.PreparingRebalance or ClassicState.CompletingRebalance;

    public bool IsVoid => Group is { State: ClassicState.Empty, Generation: 0 }
        && _rebalance.AnnouncedCount == 0;

    public long EmptySinceMs => Group.StateSinceMs;

    public Instant NextDeadline => _rebalance.NextDeadline;

    public IReadOnlySet<string>? Subscribed()
    {
        var topics = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var member in Group.Members)
        {
            var told = Group.ProtocolType == Subscription.ProtocolType && member.Protocols.Count > 0
                ? Subscription.TopicsOf(member.Protocols[0].Metadata)
                : null;
            if (told is null)
            {
                return null;
            }
            topics.UnionWith(told);
        }
        return topics;
    }

    public void OnLoaded()
    {
        foreach (var member in Group.Members)
        {
            member.Renew(_host.Now);
        }
        // With a lower group.max.size than before, those stay who join first.
        if (Group is { Leader: null, Members.Count: > 0 } || Group.Members.Count > _membersMax)
        {
            _rebalance.Begin();
        }
    }

    public void OnTime() => _rebalance.OnTime();

    /// <summary>Nothing comes of what members wait for here: they are told why.</summary>
    public void Dismiss(ErrorCode error)
    {
        foreach (var member in Group.Members)
        {
            member.Answer(new JoinAnswer(error, member.Id));
            member.Answer(new SyncAnswer(error));
        }
    }

    public void Join(JoinWish wish, Action<JoinAnswer> reply) => _joins.Join(wish, reply);

    public void Sync(SyncWish wish, Action<SyncAnswer> reply)
    {
        var error = Group.Check(wish.MemberId, wish.InstanceId, wish.Generation);
        if (error == ErrorCode.None && !HasProtocol(wish))
        {
            error = ErrorCode.InconsistentGroupProtocol;
        }
        if (error == ErrorCode.None)
        {
            error = Group.State switch
            {
                ClassicState.Empty => ErrorCode.UnknownMemberId,
                ClassicState.PreparingRebalance => ErrorCode.RebalanceInProgress,
                _ => ErrorCode.None,
            };
        }
        if (error != ErrorCode.None)
        {
            reply(new SyncAnswer(error));
            return;
        }
        var member = Group.Find(wish.MemberId)!;
        _rebalance.OnSynced(member);
        if (Group.State == ClassicState.Stable)
        {
            member.Renew(_host.Now);
            reply(AnswerTo(member));
            return;
        }
        member.Answer(new SyncAnswer(ErrorCode.RebalanceInProgress));    // asked again: the newer counts
        member.Syncing = reply;
        if (member.Id == Group.Leader)
        {
            Assign(wish.Assignments);
        }
    }

    public ErrorCode Heartbeat(string memberId, string? instanceId, int generation)
    {
        var error = Group.Check(memberId, instanceId, generation);
        if (error != ErrorCode.None)
        {
            return error;
        }
        Group.Find(memberId)!.Renew(_host.Now);
        return Group.State == ClassicState.PreparingRebalance
            ? ErrorCode.RebalanceInProgress
            : ErrorCode.None;
    }

    /// <summary>
    /// Takes members out at their own wish, or an administrator's, who names instances (KIP-345).
    /// </summary>
    /// <returns>What came of each, in their order.</returns>
    public IReadOnlyList<ErrorCode> Leave(IReadOnlyList<(string MemberId, string? InstanceId)> leaving)
    {
        var errors = new List<ErrorCode>();
        var gone = new List<ClassicMember>();
        var isForgotten = false;
        foreach (var (memberId, instanceId) in leaving)
        {
            var id = memberId.Length == 0 && instanceId is not null
                ? Group.MemberOf(instanceId) ?? ""
                : memberId;
            if (instanceId is null && _rebalance.Welcome(id))
            {
                errors.Add(ErrorCode.None);
                isForgotten = true;
                continue;
            }
            var member = Group.Find(id);
            errors.Add(member is not null && gone.Contains(member)
                ? ErrorCode.UnknownMemberId
                : Group.Check(id, instanceId));
            if (errors[^1] == ErrorCode.None)
            {
                gone.Add(member!);
            }
        }
        _rebalance.Remove(gone);
        if (isForgotten && Group.State == ClassicState.PreparingRebalance)
        {
            _rebalance.Continue();
        }
        return errors;
    }

    public ErrorCode CheckCommit(CommitWish wish)
    {
        if (wish.Generation < 0 && IsEmpty)
        {
            return ErrorCode.None;    // of who reads partitions of its own choice, perhaps as an instance
        }
        var error = Group.Check(wish.MemberId, wish.InstanceId, wish.Generation);
        if (error != ErrorCode.None)
        {
            return error;
        }
        Group.Find(wish.MemberId)!.Renew(_host.Now);
        return Group.State == ClassicState.CompletingRebalance
            ? ErrorCode.RebalanceInProgress
            : ErrorCode.None;
    }

    /// <summary>Members of this protocol do not say who they are.</summary>
    public ErrorCode CheckFetch(string memberId, int epoch) => ErrorCode.None;

    /// <summary>
    /// What makes a group last that has neither members nor offsets: it begins to count its generations.
    /// </summary>
    public GroupRecord Keep()
    {
        Invariant.Assert(IsVoid);
        (Group.Generation, Group.StateSinceMs) = (1, _host.WallMs);
        return ClassicRecords.Write(Group);
    }

    public IReadOnlyList<GroupRecord> Delete() => [ClassicRecords.Delete(Group.Id)];

    private bool HasProtocol(SyncWish wish) =>
        (wish.ProtocolType ?? Group.ProtocolType) == Group.ProtocolType
        && (wish.Protocol ?? Group.Protocol) == Group.Protocol;

    /// <summary>
    /// The assignment counts once it is committed: the next coordinator must know what members were told.
    /// </summary>
    private void Assign(IReadOnlyDictionary<string, ReadOnlyMemory<byte>> assignments)
    {
        var generation = Group.Generation;
        foreach (var member in Group.Members)
        {
            member.Assignment = assignments.GetValueOrDefault(member.Id).ToArray();
        }
        _host.Write([ClassicRecords.Write(Group)], error =>
        {
            if (Group.Generation != generation || Group.State != ClassicState.CompletingRebalance)
            {
                return;    // who waited has been told to join anew
            }
            if (error == ErrorCode.None)
            {
                Group.State = ClassicState.Stable;
            }
            foreach (var member in Group.Members.Where(static member => member.Syncing is not null).ToList())
            {
                member.Renew(_host.Now);
                member.Answer(error == ErrorCode.None ? AnswerTo(member) : new SyncAnswer(error));
            }
        });
    }

    private SyncAnswer AnswerTo(ClassicMember member) => new(ErrorCode.None)
    {
        ProtocolType = Group.ProtocolType,
        Protocol = Group.Protocol,
        Assignment = member.Assignment,
    };
}
