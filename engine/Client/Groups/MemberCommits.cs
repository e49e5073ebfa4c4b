using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// Commits offsets with the member id and generation that the consumer has at the time of the call. Commits
/// run one at a time and in order, because the last one to reach the coordinator wins.
/// </summary>
internal sealed class MemberCommits(
    ClusterClient cluster, GroupOffsetClient offsets, GroupMembership membership, GroupOptions options)
{
    private readonly SortedSet<long> _turns = [];    // numbers of pending commits; the lowest is running
    private readonly WaitList _ended = new(cluster.Shard);
    private long _last;

    /// <summary>Commits, and retries retriable errors until the deadline.</summary>
    public EngineTask<CommitResult> Commit(
        SortedDictionary<TopicPartition, OffsetAndMetadata> positions, Instant deadline) =>
        InTurn(deadline, member => CommitUntil(deadline, member, positions));

    /// <summary>Commits without retries.</summary>
    public EngineTask<CommitResult> CommitOnce(
        SortedDictionary<TopicPartition, OffsetAndMetadata> positions)
    {
        var deadline = cluster.Shard.Now.PlusMs(options.CommitTimeoutMs);
        return InTurn(deadline, async member =>
            ReportError(member, await offsets.CommitOnce(member, positions, deadline)));
    }

    private async EngineTask<CommitResult> InTurn(
        Instant deadline, Func<GroupMember, EngineTask<CommitResult>> commit)
    {
        if (!membership.MayCommit)
        {
            return Failed(ErrorCode.UnknownMemberId);
        }
        var member = membership.Member;
        var turn = ++_last;
        var result = await IsReached(turn, deadline)
            ? await commit(member)
            : Failed(ErrorCode.RequestTimedOut);
        _turns.Remove(turn);
        _ended.WakeAll();
        return result;
    }

    private CommitResult ReportError(GroupMember member, CommitResult result)
    {
        if (membership.TakesPart)
        {
            membership.OnRefused(member, result.Error);
        }
        return result;
    }

    private static CommitResult Failed(ErrorCode error) => new(error, MayBeStored: false);

    /// <summary>Completes when all earlier commits have ended, or with false at the deadline.</summary>
    private async EngineTask<bool> IsReached(long turn, Instant deadline)
    {
        _turns.Add(turn);
        while (_turns.Min != turn)
        {
            if (!await _ended.Wait(deadline))
            {
                return false;
            }
        }
        return true;
    }

    private async EngineTask<CommitResult> CommitUntil(
        Instant deadline, GroupMember member, SortedDictionary<TopicPartition, OffsetAndMetadata> positions)
    {
        var backoff = cluster.NewBackoff("client.stale-commit-retry");
        var mayBeStored = false;
        while (true)
        {
            var result = ReportError(member, await offsets.Commit(member, positions, deadline));
            mayBeStored |= result.MayBeStored;
            // Retry after STALE_MEMBER_EPOCH, because the next heartbeat brings the new member epoch.
            if (result.Error != ErrorCode.StaleMemberEpoch || cluster.Shard.Now >= deadline)
            {
                return result with { MayBeStored = !result.IsOk && mayBeStored };
            }
            await cluster.Shard.Delay(backoff.NextMs());
            if (membership.Member.Id != member.Id || !membership.MayCommit)
            {
                return result with { MayBeStored = mayBeStored };
            }
            member = membership.Member;
        }
    }
}
