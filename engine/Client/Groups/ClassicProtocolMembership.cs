using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Group membership with the classic protocol, in which all members rejoin after any change.
/// </summary>
/// <remarks>
/// <code>
///   state     left by
///   outside   Join -> joining
///   joining   assignment received -> member; unknown member or rejected -> outside, must rejoin
///   member    rebalance or topic change: must rejoin, but stays a member until then
///             unknown member, fenced or poll timeout -> outside, partitions are lost
/// </code>
/// </remarks>
internal sealed class ClassicProtocolMembership : GroupMembership
{
    private readonly PartitionCountWatcher _sizes;
    private readonly GroupJoin _join;
    private int _assignedIn;    // generation of the current assignment

    public ClassicProtocolMembership(
        ClusterClient cluster, CoordinatorLink coordinator, GroupOptions options, Action onNews)
        : base(cluster, coordinator, options, onNews)
    {
        _sizes = new PartitionCountWatcher(cluster);
        _join = new GroupJoin(cluster, coordinator, options, _sizes);
        KeepsPartitions = options.Assignors.All(static assignor => assignor.IsCooperative);
    }

    public override bool KeepsPartitions { get; }

    /// <summary>
    /// Rejoins after a revocation, so that the next generation can assign those partitions.
    /// </summary>
    public override void OnTaken(bool hasGivenUp)
    {
        if (hasGivenUp)
        {
            RequestJoin("partitions were revoked");
        }
    }

    public override void OnRefused(GroupMember member, ErrorCode error)
    {
        if (member != Member || IsJoining)
        {
            return;
        }
        if (error == ErrorCode.RebalanceInProgress)
        {
            RequestJoin("the group is rebalancing");
        }
        else if (error is ErrorCode.UnknownMemberId
            or ErrorCode.IllegalGeneration
            or ErrorCode.FencedInstanceId)
        {
            Lose(error);
        }
    }

    protected override void Begin(MemberSubscription self)
    {
        BeginRound();
        var generation = self.Owned.Count > 0 ? _assignedIn : GroupMember.NonMember.Generation;
        _ = JoinUntilSettled(self with { Generation = generation });
    }

    protected override async EngineTask SendLeave(GroupMember member, string reason)
    {
        _sizes.Forget();
        if (member.InstanceId is not null)
        {
            return;
        }
        var request = new LeaveGroupRequest
        {
            GroupId = Coordinator.GroupId,
            Members = [new LeaveGroupRequestMemberIdentity { MemberId = member.Id, Reason = reason }],
        };
        await Coordinator.SendWithRetries<LeaveGroupResponse>(
            request, new RequestOptions(LeaveTimeoutMs, VersionMin: 3),
            static response => response.ErrorCode);
    }

    private async EngineTask JoinUntilSettled(MemberSubscription self)
    {
        var round = Round;
        var backoff = Cluster.NewBackoff("client.join-retry");
        while (true)
        {
            var outcome = await _join.Run(Member, self, Reason, () => round != Round);
            if (round != Round || Cluster.IsClosed)
            {
                return;
            }
            Member = outcome.Member;
            if (outcome.Error.IsRetriable())
            {
                await Shard.Delay(backoff.NextMs());
            }
            else if (outcome.Error is not (ErrorCode.MemberIdRequired or ErrorCode.RebalanceInProgress))
            {
                Settle(outcome);
                return;
            }
            if (round != Round)
            {
                return;
            }
        }
    }

    private void Settle(JoinOutcome outcome)
    {
        if (outcome.Error != ErrorCode.None)
        {
            Lose(outcome.Error);
            return;
        }
        IsJoining = false;
        _assignedIn = Member.Generation;
        _ = Beat(Round);
        Assign(outcome.Assignment);
    }

    private void Lose(ErrorCode error) =>
        Lose(error, error == ErrorCode.IllegalGeneration ? Member.Outside() : Member.Forgotten());

    /// <summary>Sends heartbeats until the member rejoins, leaves or is removed from the group.</summary>
    private async EngineTask Beat(long round)
    {
        while (true)
        {
            await Shard.Delay(Options.HeartbeatIntervalMs);
            if (round != Round || Cluster.IsClosed)
            {
                return;
            }
            if (IsPollLate)
            {
                OnPollTimeout();
                return;
            }
            if (_sizes.HaveChanged())
            {
                RequestJoin("topics have changed");
            }
            await BeatOnce();
        }
    }

    private async EngineTask BeatOnce()
    {
        var member = Member;
        var request = new HeartbeatRequest
        {
            GroupId = Coordinator.GroupId,
            GenerationId = member.Generation,
            MemberId = member.Id,
            GroupInstanceId = member.InstanceId,
        };
        var terms = new RequestOptions(Options.RequestTimeoutMs, VersionMin: 3);
        var reply = await Coordinator.Send<HeartbeatResponse>(request, terms);
        if (reply.TryResponse(out var response))
        {
            Coordinator.OnResponse(response.ErrorCode);
            OnRefused(member, response.ErrorCode);
        }
    }
}
