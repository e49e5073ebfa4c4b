using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The rules of a classic group for JoinGroup, SyncGroup and Heartbeat requests.</summary>
internal sealed class ClassicContract(ModelGroup group, GenerationContract generations, Func<string> newId)
    : IClassicContract
{
    private (int Generation, Offset End)? _assigned;    // the first record of the latest assignment

    private long SizeMax => group.Term.Setting("group.max.size");

    public void Join(ModelMember asked, string protocolType, ExpectedReply reply)
    {
        var isInvited = group.Invited.Exists(one => one.Id == asked.Id);
        if (group.Members.Count > 0 && (protocolType != group.ProtocolType
            || !asked.Protocols.Any(it => group.Members.TrueForAll(one => one.Offers(it.Name)))))
        {
            reply.Expect(ErrorCode.InconsistentGroupProtocol);
        }
        else if (asked.Id.Length > 0 && !isInvited)
        {
            Rejoin(asked, reply);
        }
        else if (group.HolderOf(asked.Profile.Instance) is { } holder)
        {
            Replace(holder, asked, reply);
        }
        else if (!isInvited && group.Members.Count + group.Invited.Count >= SizeMax)
        {
            reply.Expect(ErrorCode.GroupMaxSizeReached);
        }
        else if (!isInvited && asked.Profile.Instance is null && reply.Version >= 4)
        {
            group.Renew(asked);
            group.Invited.Add(((reply.Response as JoinGroupResponse)?.MemberId ?? "", asked.SessionEnd));
            reply.Expect(ErrorCode.MemberIdRequired);
        }
        else
        {
            group.Invited.RemoveAll(one => one.Id == asked.Id);
            (asked.Id, asked.Joining) = (isInvited ? asked.Id : newId(), reply);
            group.Members.Add(asked);
            (group.ProtocolType, group.Leader) = (protocolType, group.Leader ?? asked.Id);
            generations.Rebalance(hasNewcomer: true);
        }
    }

    public void Sync(SyncGroupRequest request, ExpectedReply reply)
    {
        var error = SyncError(
            request,
            reply,
            Check(request.MemberId, request.GroupInstanceId, request.GenerationId),
            (group.ProtocolType, group.Protocol));
        if (error != ErrorCode.None || group.Phase == ClassicState.PreparingRebalance)
        {
            reply.Expect(error == ErrorCode.None ? ErrorCode.RebalanceInProgress : error);
            return;
        }
        var member = group.Find(request.MemberId)!;
        member.Dismiss(ErrorCode.RebalanceInProgress);
        (member.Syncing, member.DutyEnd) = (reply, Instant.Never);
        if (group.Phase == ClassicState.Stable)
        {
            HandOut(member);
        }
        else if (member.Id == group.Leader)
        {
            group.Members.ForEach(one => one.Share =
                request.Assignments.FindLast(it => it.MemberId == one.Id)?.Assignment.ToArray());
            group.Stored = group.RecordText;
            _assigned = _assigned?.Generation == group.Epoch ? _assigned : (group.Epoch, group.Term.End);
        }
    }

    /// <summary>From version 5 on, SyncGroup must name the protocol of the generation (KIP-559).</summary>
    public static ErrorCode SyncError(
        SyncGroupRequest request, ExpectedReply reply, ErrorCode ofSender, (string?, string?) protocol) =>
        reply.Version >= 5 && (request.ProtocolName is null
            || (ofSender == ErrorCode.None && (request.ProtocolType, request.ProtocolName) != protocol))
            ? ErrorCode.InconsistentGroupProtocol
            : ofSender;

    public ErrorCode Beat(HeartbeatRequest request)
    {
        var error = Check(request.MemberId, request.GroupInstanceId, request.GenerationId);
        if (error != ErrorCode.None)
        {
            return error;
        }
        group.Renew(group.Find(request.MemberId)!);
        return group.Phase == ClassicState.PreparingRebalance
            ? ErrorCode.RebalanceInProgress
            : ErrorCode.None;
    }

    public void Resume()
    {
        group.Members.ForEach(group.Renew);
        if (group.Members.Count > (group.Leader is null ? 0 : SizeMax))
        {
            generations.Rebalance(restarts: true);
        }
    }

    /// <summary>The group may become stable once its assignment is committed.</summary>
    public void OnWriteEnded(ClassicGroup live)
    {
        if (_assigned is var (generation, end) && generation == group.Epoch && group.Term.IsCommitted(end)
            && live.State == ClassicState.Stable)
        {
            (group.Phase, _assigned) = (ClassicState.Stable, null);
        }
        var isStable = group.Phase == ClassicState.Stable;
        group.Members.FindAll(one => one.Syncing is { } it && (isStable || it.Response is not null))
            .ForEach(HandOut);
    }

    private ErrorCode Check(string memberId, string? instance, int generation) =>
        group.Identify(memberId, instance) is not ErrorCode.None and var error ? error
        : generation == group.Epoch ? ErrorCode.None
        : ErrorCode.IllegalGeneration;

    private void HandOut(ModelMember member)
    {
        var share = (true, group.ProtocolType, group.Protocol, ModelMember.Hex(member.Share));
        var isStable = group.Phase == ClassicState.Stable;
        member.Syncing!.ExpectCommitted<SyncGroupResponse>(it => group.Same(
            "the response",
            share,
            (isStable, it.ProtocolType, it.ProtocolName, ModelMember.Hex(it.Assignment))));
        member.Syncing = null;
        group.Renew(member);
    }

    private void Rejoin(ModelMember asked, ExpectedReply reply)
    {
        if (group.Identify(asked.Id, asked.Profile.Instance) is not ErrorCode.None and var error)
        {
            reply.Expect(error);
            return;
        }
        var member = group.Find(asked.Id)!;
        var mayBeRetry = group.Phase == ClassicState.CompletingRebalance
            || (group.Phase == ClassicState.Stable && group.Leader != member.Id);
        if (mayBeRetry && member.HasProtocolsOf(asked))
        {
            group.Renew(member);
            reply.Expect(ErrorCode.None, generations.Welcome(member, group.Leader));
        }
        else if (member.Joining is null
            && group.Members.Count(static it => it.Joining is not null) >= SizeMax)
        {
            generations.Remove([member]);
            reply.Expect(ErrorCode.GroupMaxSizeReached);
        }
        else
        {
            member.Joining?.Expect(ErrorCode.UnknownMemberId);
            member.Profile = asked.Profile with { Instance = member.Profile.Instance };
            (member.Protocols, member.Joining) = (asked.Protocols, reply);
            generations.Rebalance();
        }
    }

    /// <summary>A static member has restarted. The log must fence its former member id at once.</summary>
    private void Replace(ModelMember member, ModelMember asked, ExpectedReply reply)
    {
        var (former, leader) = (member.Id, group.Leader);
        var keepsShare = group.Phase == ClassicState.Stable && KeepsShare(member, asked);
        member.Dismiss(ErrorCode.FencedInstanceId);
        (member.Id, member.Profile, member.Protocols) = (newId(), asked.Profile, asked.Protocols);
        group.Leader = leader == former ? member.Id : leader;
        if (keepsShare)
        {
            var skips = leader == former && reply.Version >= 9;    // KIP-814
            group.Term.Mark("static-member-returned");
            group.Stored = group.RecordText;
            group.Renew(member);
            reply.ExpectCommitted(generations.Welcome(member, skips ? member.Id : leader, skips));
        }
        else
        {
            group.Stored = group.Stored?.Replace(former, member.Id, StringComparison.Ordinal);
            member.Joining = reply;
            generations.Rebalance();
        }
    }

    private bool KeepsShare(ModelMember member, ModelMember asked)
    {
        if (group.ProtocolType != ModelGroup.Consumer)
        {
            return member.HasProtocolsOf(asked);
        }
        var isOpaque = group.Members.Exists(static one => one.PlainShare is null || one.Subscription is null);
        var hasOrphans = !isOpaque && group.Members
            .SelectMany(it => group.PartitionsOf(it.Subscription!.Topics))
            .Except(group.Members.SelectMany(it => group.PartitionsOf(it.PlainShare!)))
            .Any();
        return !hasOrphans && Wishes(member).SequenceEqual(Wishes(asked));
    }

    private static IEnumerable<string> Wishes(ModelMember member) =>
    [
        .. member.Protocols.Select(static one => one.Name),
        .. member.Subscription?.Topics.Order(StringComparer.Ordinal)
            ?? member.Protocols.Select(static one => ModelMember.Hex(one.Metadata)),
    ];
}
