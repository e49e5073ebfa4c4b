using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The rules of a consumer group for members that use the classic protocol.</summary>
internal sealed class GuestContract(ModelGroup group, TargetContract targets, Func<string> newId)
    : IClassicContract
{
    public void Join(ModelMember asked, string protocolType, ExpectedReply reply)
    {
        var known = group.HolderOf(asked.Profile.Instance) ?? group.Find(asked.Id);
        var others = group.Members.FindAll(one => one.IsClassic && one.Id != asked.Id);
        var error = asked switch
        {
            _ when protocolType != ModelGroup.Consumer || asked.Subscription is null
                || !asked.Protocols.Any(it => others.TrueForAll(one => one.Offers(it.Name))) =>
                ErrorCode.InconsistentGroupProtocol,
            { Id: not "", Profile.Instance: { } instance } => group.Identify(asked.Id, instance),
            _ when known is not null => ErrorCode.None,
            { Id: not "", Subscription.OwnedPartitions: not [] } => ErrorCode.UnknownMemberId,
            _ when group.Members.Count >= group.Term.Setting("group.consumer.max.size") =>
                ErrorCode.GroupMaxSizeReached,
            { Id: "", Profile.Instance: null } when reply.Version >= 4 => ErrorCode.MemberIdRequired,
            _ => ErrorCode.None,
        };
        if (error != ErrorCode.None)
        {
            reply.Expect(error);
            return;
        }
        asked.Id = asked.Id.Length > 0 ? asked.Id : newId();
        asked.ReadSubscription();
        if (known is not null)
        {
            (asked.Has, asked.Target) = (known.Has, known.Target);
            group.Members.Remove(known);
        }
        group.Members.Add(asked);
        var isSame = known is { Profile.Pattern: "" } && known.Topics.SequenceEqual(asked.Topics);
        targets.Advance(asked, [.. group.OwnedIn(asked.Subscription!)], hasChanged: !isSame);
        Await(asked);
        var head = (asked.Id, asked.Has.Epoch, ModelGroup.Consumer, asked.Protocols[0].Name, "");
        reply.ExpectCommitted<JoinGroupResponse>(it => group.Same(
            "the response",
            head,
            (it.MemberId, it.GenerationId, it.ProtocolType!, it.ProtocolName!, it.Leader)));
    }

    public void Sync(SyncGroupRequest request, ExpectedReply reply)
    {
        var member = group.Find(request.MemberId);
        var protocol = (group.ProtocolType, member?.Protocols is [var first, ..] ? first.Name : null);
        var error = ClassicContract.SyncError(
            request, reply, Check(request.MemberId, request.GroupInstanceId, request.GenerationId), protocol);
        if (error != ErrorCode.None)
        {
            reply.Expect(error);
        }
        else if (member!.Has.Epoch < group.AssignmentEpoch && member.Has.Revoking.IsEmpty)
        {
            Await(member);
            reply.Expect(ErrorCode.RebalanceInProgress);
        }
        else
        {
            var share = group.NamesOf(member.Has.Assigned.Keys);
            group.Renew(member);
            member.DutyEnd = Instant.Never;
            reply.ExpectCommitted<SyncGroupResponse>(told =>
            {
                group.Same("the protocol", protocol, (told.ProtocolType, told.ProtocolName));
                group.SameItems("the assignment", share, OneOwnerInGeneration.PartitionsOf(told.Assignment));
            });
        }
    }

    public ErrorCode Beat(HeartbeatRequest request)
    {
        var error = Check(request.MemberId, request.GroupInstanceId, request.GenerationId);
        if (error != ErrorCode.None)
        {
            return error;
        }
        var member = group.Find(request.MemberId)!;
        group.Renew(member);
        var canGain = member.Has.State == MemberState.UnreleasedPartitions
            && member.Target.Except(member.Owned).Any(one => targets.IsFree(one, member));
        if (!canGain && member.Has.Revoking.IsEmpty && member.Has.Epoch >= group.AssignmentEpoch)
        {
            return ErrorCode.None;
        }
        Await(member);
        return ErrorCode.RebalanceInProgress;
    }

    public void Resume()
    {
        group.Members.ForEach(group.Renew);
        group.Members.ForEach(targets.RestartDuty);
        targets.Update(hasChanged: false);
    }

    private void Await(ModelMember member) =>
        member.DutyEnd = Instant.Min(member.DutyEnd, group.Term.Now.PlusMs(member.Profile.RebalanceMs));

    private ErrorCode Check(string memberId, string? instance, int generation) => group.Find(memberId) switch
    {
        _ when group.Identify(memberId, instance) == ErrorCode.FencedInstanceId => ErrorCode.FencedInstanceId,
        null or { IsClassic: false } => ErrorCode.UnknownMemberId,
        var member => member.Has.Epoch == generation ? ErrorCode.None : ErrorCode.IllegalGeneration,
    };
}
