using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Group membership with the consumer protocol (KIP-848). Heartbeats report the subscription and the owned
/// partitions, and responses carry the assignment. The coordinator reassigns a partition after its owner has
/// acknowledged the revocation.
/// </summary>
/// <remarks>
/// <code>
///   state     left by
///   outside   Join -> joining, with epoch 0 and a new or the previous member id
///   joining   successful response -> member; rejected -> outside, must rejoin
///   member    Join: changes the subscription and stays a member
///             unknown member, fenced or poll timeout -> outside, partitions are lost
/// </code>
/// </remarks>
internal sealed class ConsumerProtocolMembership(
    ClusterClient cluster, CoordinatorLink coordinator, GroupOptions options, Action onNews)
    : GroupMembership(cluster, coordinator, options, onNews)
{
    private const int JoinEpoch = 0;        // the member epoch for joining

    private readonly ConsumerHeartbeat _heartbeat = new(coordinator, options);
    private readonly WaitList _wakeUps = new(cluster.Shard);
    private AssignedPartitions? _target;    // the latest assignment from the coordinator
    private AssignedPartitions? _named;     // the latest assignment with resolved topic names
    private AssignedPartitions? _taken;     // the assignment that the consumer last took to apply
    private bool _needsFull;                // the next heartbeat must include all fields
    private int _intervalMs;

    public override bool KeepsPartitions => true;

    /// <summary>Gives the member an id unless it has one. With this protocol the client chooses it.</summary>
    public void ChooseId() => Member = Member.Id.Length > 0
        ? Member
        : Member with { Id = Shard.Random("client.member").NextUuid().ToString() };

    public override IReadOnlyList<TopicPartition>? TakeAssignment()
    {
        _taken = _named;
        return base.TakeAssignment();
    }

    /// <summary>
    /// Sends a heartbeat at once, because other members may be waiting for the revoked partitions.
    /// </summary>
    public override void OnTaken(bool hasGivenUp)
    {
        _heartbeat.Owned = _taken!.With(_target ?? AssignedPartitions.None);
        HeartbeatNow();
    }

    public override void OnRefused(GroupMember member, ErrorCode error)
    {
        var isOut = error is ErrorCode.UnknownMemberId
            or ErrorCode.FencedMemberEpoch
            or ErrorCode.FencedInstanceId;
        if (isOut && member == Member && !IsJoining)
        {
            Lose(error, Member.Outside());
        }
    }

    protected override void Begin(MemberSubscription self)
    {
        _heartbeat.Topics = self.Topics;
        _heartbeat.Rack = self.Rack;
        CreateMissing(self.Topics);
        if (Member.IsInGeneration)
        {
            _target = null;    // deliver the assignment again; the consumer may have revoked part of it
            HeartbeatNow();
            return;
        }
        BeginRound();
        ChooseId();
        Member = Member with { Generation = JoinEpoch };
        (_target, _needsFull, _heartbeat.Owned) = (null, true, AssignedPartitions.None);
        _ = Beat(Round);
    }

    protected override EngineTask SendLeave(GroupMember member, string reason) =>
        _heartbeat.SendLeave(member);

    /// <summary>
    /// Requests metadata to auto-create missing topics, if client and broker allow it. The coordinator
    /// assigns only existing topics.
    /// </summary>
    private void CreateMissing(IReadOnlyList<string> topics)
    {
        if (Cluster.Options.AllowAutoTopicCreation)
        {
            foreach (var topic in topics)
            {
                Cluster.Metadata.MarkUsed(topic, Shard.Now);
            }
            _ = Cluster.Refresh(Shard.Now);
        }
    }

    private void HeartbeatNow()
    {
        _needsFull = true;
        _wakeUps.WakeAll();
    }

    /// <summary>Sends heartbeats until the member leaves or is removed from the group.</summary>
    private async EngineTask Beat(long round)
    {
        var backoff = Cluster.NewBackoff("client.heartbeat-retry");
        while (round == Round && !Cluster.IsClosed)
        {
            if (IsPollLate)
            {
                OnPollTimeout();
            }
            else if (!await BeatOnce(round))
            {
                _needsFull = true;
                await Shard.Delay(backoff.NextMs());
            }
            else if (!_needsFull)
            {
                backoff.Reset();
                await _wakeUps.Wait(Shard.Now.PlusMs(_intervalMs));
            }
        }
    }

    /// <summary>Sends one heartbeat. Returns false if it must be retried.</summary>
    private async EngineTask<bool> BeatOnce(long round)
    {
        var isWhole = _needsFull;
        _needsFull = false;
        var reply = await _heartbeat.Send(Member, isWhole, () => round != Round);
        if (round != Round || Cluster.IsClosed)
        {
            return true;
        }
        var error = reply.TryResponse(out var response) ? response.ErrorCode : reply.Error;
        Coordinator.OnResponse(error);
        if (error == ErrorCode.None)
        {
            HandleResponse(response!);
        }
        else if (!error.IsRetriable())
        {
            Lose(error, Member.Outside());
        }
        return !error.IsRetriable();
    }

    private void HandleResponse(ConsumerGroupHeartbeatResponse response)
    {
        Member = Member with { Generation = response.MemberEpoch };
        IsJoining = false;
        _intervalMs = response.HeartbeatIntervalMs;
        if (response.Assignment is { } assigned && AssignedPartitions.Read(assigned) is var target
            && !target.Equals(_target))
        {
            _target = target;
            // Report the partitions as owned already, because the consumer may start reading them at any
            // time.
            _heartbeat.Owned = _heartbeat.Owned.With(target);
            _ = ResolveNames(target, Round);
        }
    }

    /// <summary>
    /// Resolves the topic ids of an assignment to names and passes it to the consumer. Stops if a newer
    /// assignment arrives first.
    /// </summary>
    private async EngineTask ResolveNames(AssignedPartitions target, long round)
    {
        var backoff = Cluster.NewBackoff("client.topic-id-retry");
        while (round == Round && ReferenceEquals(target, _target) && !Cluster.IsClosed)
        {
            if (target.TryName(Cluster.Metadata, Shard.Now, _heartbeat.Topics) is { } partitions)
            {
                _named = target;
                Assign(partitions);
                return;
            }
            await Cluster.Refresh(Shard.Now.PlusMs(Cluster.Options.MetadataTimeoutMs));
            await Shard.Delay(backoff.NextMs());
        }
    }
}
