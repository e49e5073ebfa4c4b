using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Keeps a share consumer in its group, and holds its assignment. A member never revokes partitions, because
/// other members may read them at the same time.
/// </summary>
internal sealed class ShareHeartbeatSender(ClusterClient cluster, ShareOptions options, Action onNews)
{
    private const int JoinEpoch = 0;
    private const int LeaveEpoch = -1;
    private const int TimeoutMs = 5_000;    // after this, the coordinator is looked up again

    private readonly CoordinatorLink _coordinator = new(cluster, options.GroupId);
    private readonly WaitList _wakeUps = new(cluster.Shard);
    private List<string> _topics = [];
    private List<ShareGroupHeartbeatResponseTopicPartitions> _assigned = [];
    private SharePoll _failure = SharePoll.Nothing;
    private int _epoch = LeaveEpoch;
    private long _round;        // rises when the member leaves, which stops its heartbeats
    private bool _needsFull;    // the next heartbeat has the subscription, and gets the assignment

    public string MemberId { get; } = cluster.Shard.Random("client.member").NextUuid().ToString();

    /// <summary>The member leaves the group if it has not polled again by this time.</summary>
    public Instant PollBy { get; set; } = Instant.Never;

    public void Subscribe(List<string> topics)
    {
        (_topics, _needsFull) = (topics, true);
        _wakeUps.WakeAll();
    }

    /// <summary>Returns the error with which the member was refused. Otherwise joins, if necessary.</summary>
    public SharePoll Follow()
    {
        (var failure, _failure) = (_failure, SharePoll.Nothing);
        if (failure.IsNothing && _epoch == LeaveEpoch && _topics.Count > 0)
        {
            (_epoch, _needsFull) = (JoinEpoch, true);
            _ = Beat(_round);
        }

        return failure;
    }

    /// <summary>Returns the assigned partitions of the topics that the client's metadata has.</summary>
    public List<ShareTarget> Targets(out bool needsMetadata)
    {
        var targets = new List<ShareTarget>();
        needsMetadata = false;
        foreach (var name in _topics)
        {
            var isKnown = cluster.Metadata.TryTopic(name, out var topic);
            cluster.Metadata.MarkUsed(name, cluster.Shard.Now, mayCreate: !isKnown);
            needsMetadata |= !isKnown;
            var indexes = _assigned.Find(it => it.TopicId == topic?.Id)?.Partitions ?? [];
            targets.AddRange(indexes.Order().Select(index => new ShareTarget(topic!.Id, new(name, index))));
        }

        needsMetadata |= targets.Count < _assigned.Sum(static it => it.Partitions.Count);
        return targets;
    }

    public async EngineTask Leave(long timeoutMs)
    {
        if (_epoch != LeaveEpoch)
        {
            Stop();
            var terms = new RequestOptions(long.Min(timeoutMs, GroupMembership.LeaveTimeoutMs));
            await _coordinator.SendWithRetries<ShareGroupHeartbeatResponse>(
                NewRequest(isFull: false), terms, static it => it.ErrorCode);
        }
    }

    private async EngineTask Beat(long round)
    {
        var backoff = cluster.NewBackoff("client.heartbeat-retry");
        while (round == _round && !cluster.IsClosed)
        {
            if (cluster.Shard.Now >= PollBy)
            {
                await Leave(TimeoutMs);
                return;
            }

            (var request, _needsFull) = (NewRequest(_needsFull), false);
            var reply = await _coordinator.Send<ShareGroupHeartbeatResponse>(
                request, new(TimeoutMs), isObsolete: () => round != _round);
            if (round != _round)
            {
                return;
            }

            if (reply.Response is { ErrorCode: ErrorCode.None } response)
            {
                (_epoch, _assigned) =
                    (response.MemberEpoch, response.Assignment?.TopicPartitions ?? _assigned);
                backoff.Reset();
                onNews();
                await _wakeUps.Wait(cluster.Shard.Now.PlusMs(_needsFull ? 0 : PauseMs(response)));
            }
            else
            {
                OnRefused(reply.Response?.ErrorCode ?? reply.Error, reply.Response?.ErrorMessage);
                await cluster.Shard.Delay(backoff.NextMs());
            }
        }
    }

    /// <summary>
    /// A member without partitions asks sooner, because a new group gets its partitions only after the
    /// coordinator has initialized their state.
    /// </summary>
    private long PauseMs(ShareGroupHeartbeatResponse response) => _assigned.Count > 0
        ? response.HeartbeatIntervalMs
        : long.Min(response.HeartbeatIntervalMs, cluster.Options.RetryBackoffMaxMs / 2);

    private void OnRefused(ErrorCode error, string? message)
    {
        _coordinator.OnResponse(error);
        _needsFull = true;
        if (error is ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch
            || (error == ErrorCode.GroupIdNotFound && _epoch != JoinEpoch))
        {
            (_epoch, _assigned) = (JoinEpoch, []);
        }
        else if (!error.IsRetriable())
        {
            Stop();
            _failure = new SharePoll(null, error, []) { Message = message };
            onNews();
        }
    }

    private void Stop()
    {
        (_epoch, _assigned) = (LeaveEpoch, []);
        _round++;
        _wakeUps.WakeAll();
    }

    private ShareGroupHeartbeatRequest NewRequest(bool isFull) => new()
    {
        GroupId = options.GroupId,
        MemberId = MemberId,
        MemberEpoch = _epoch,
        RackId = isFull ? options.Rack : null,
        SubscribedTopicNames = isFull ? _topics : null,
    };
}
