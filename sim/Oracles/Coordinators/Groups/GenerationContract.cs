using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>When a rebalance of a classic group ends, and who is in the next generation.</summary>
internal sealed class GenerationContract(ModelGroup group)
{
    private const long StaticWaitMsMin = 1_000;

    private Instant _timeout;
    private Instant? _delay;    // the end of the initial delay, if the group was empty (KIP-134)

    /// <summary>When the coordinator stops waiting for members to join.</summary>
    public Instant JoinEnd => group.Phase == ClassicState.PreparingRebalance
        ? Instant.Min(_timeout, _delay ?? Instant.Never)
        : Instant.Never;

    /// <summary>The common protocol that most members prefer. The first name wins a tie.</summary>
    public string Vote => group.Members
        .Select(one => one.Protocols.First(it => group.Members.TrueForAll(all => all.Offers(it.Name))).Name)
        .Order(StringComparer.Ordinal)
        .GroupBy(static name => name)
        .MaxBy(static votes => votes.Count())!.Key;

    private Instant Now => group.Term.Now;

    private int RebalanceMs => group.Members.Select(static one => one.Profile.RebalanceMs).Append(0).Max();

    /// <summary>Begins a rebalance unless one is running, and ends it if nobody is missing.</summary>
    public void Rebalance(bool hasNewcomer = false, bool restarts = false)
    {
        if (group.Phase != ClassicState.PreparingRebalance || restarts)
        {
            foreach (var member in group.Members.FindAll(static one => one.Syncing is not null))
            {
                member.Syncing!.Expect(ErrorCode.RebalanceInProgress);
                member.Syncing = null;
                group.Renew(member);
            }
            group.Members.ForEach(static member => member.DutyEnd = Instant.Never);
            (_timeout, _delay) = (Now.PlusMs(RebalanceMs), group.Phase == ClassicState.Empty ? Now : null);
            group.Phase = ClassicState.PreparingRebalance;
        }
        if (hasNewcomer && _delay is not null)
        {
            _delay = Now.PlusMs(group.Term.Setting("group.initial.rebalance.delay.ms"));
        }
        var haveAllJoined =
            group.Invited is [] && group.Members.TrueForAll(static it => it.Joining is not null);
        if (JoinEnd <= Now || (haveAllJoined && _delay is null))
        {
            End();
        }
    }

    public void Remove(List<ModelMember> members)
    {
        Drop(members);
        if (members.Count > 0 || group.Phase == ClassicState.PreparingRebalance)
        {
            Rebalance();
        }
    }

    /// <summary>Returns the check of a successful JoinGroup response. Only the leader sees members.</summary>
    public Action<JoinGroupResponse> Welcome(ModelMember member, string? leader, bool skips = false)
    {
        var head = (member.Id, group.Epoch, leader, skips);
        var protocol = (group.ProtocolType, group.Protocol);
        var members = (leader == member.Id ? group.Members : [])
            .ConvertAll(one => (one.Id, one.Profile.Instance, one.MetadataOf(group.Protocol)));
        return it =>
        {
            group.Same("the response", head, (it.MemberId, it.GenerationId, it.Leader, it.SkipAssignment));
            group.Same("the protocol", protocol, (it.ProtocolType, it.ProtocolName));
            group.SameItems("the listed members", members, it.Members.Select(
                static one => (one.MemberId, one.GroupInstanceId, ModelMember.Hex(one.Metadata))));
        };
    }

    private void Drop(List<ModelMember> members)
    {
        members.ForEach(static member => member.Dismiss(ErrorCode.UnknownMemberId));
        group.Members.RemoveAll(members.Contains);
        if (members.Exists(member => member.Id == group.Leader))
        {
            group.Leader = group.Members.FirstOrDefault()?.Id;
        }
    }

    /// <summary>A static member stays although it has not rejoined, but it cannot lead (KIP-345).</summary>
    private void End()
    {
        Drop(group.Members.FindAll(static one => one is { Joining: null, Profile.Instance: null }));
        var joined = group.Members.FindAll(static one => one.Joining is not null);
        if (joined.Count == 0 && group.Members.Count > 0)
        {
            _timeout = Now.PlusMs(Math.Max(RebalanceMs, StaticWaitMsMin));
            return;
        }
        (group.Epoch, group.SinceMs) = (group.Epoch + 1, group.Term.WallMs);
        if (joined.Count == 0)
        {
            (group.Phase, group.Protocol) = (ClassicState.Empty, null);
            group.Stored = group.RecordText;
            return;
        }
        (group.Phase, group.Protocol) = (ClassicState.CompletingRebalance, Vote);
        group.Leader = (joined.Find(one => one.Id == group.Leader) ?? joined[0]).Id;
        group.Members.ForEach(member => member.DutyEnd = Now.PlusMs(RebalanceMs));
        foreach (var member in joined)
        {
            member.Joining!.Expect(ErrorCode.None, Welcome(member, group.Leader));
            member.Joining = null;
            group.Renew(member);
        }
    }
}
