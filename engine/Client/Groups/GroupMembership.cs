using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The base class for both group protocols. Talks to the coordinator in the background and records the
/// consumer's next steps: rejoin, apply an assignment, or drop lost partitions. <see cref="GroupConsumer"/>
/// manages the partitions themselves.
/// </summary>
/// <param name="cluster">The client for the group's cluster.</param>
/// <param name="coordinator">The link to the group coordinator.</param>
/// <param name="options">The group settings.</param>
/// <param name="onNews">Wakes the consumer when it has a step to take.</param>
internal abstract class GroupMembership(
    ClusterClient cluster, CoordinatorLink coordinator, GroupOptions options, Action onNews)
{
    /// <summary>The timeout for leaving the group. If leaving fails, the session expires instead.</summary>
    public const int LeaveTimeoutMs = 5_000;

    private IReadOnlyList<TopicPartition>? _assignment;    // not yet taken by the consumer
    private ErrorCode _failure;                            // not yet returned by a poll
    private Instant _pollBy = Instant.Never;

    public GroupMember Member { get; protected set; } = GroupMember.NonMember with
    {
        InstanceId = options.InstanceId,
    };

    /// <summary>True if the member must join, because it is not in the group or a rebalance is due.</summary>
    public bool NeedsJoin { get; protected set; }

    public bool IsJoining { get; protected set; }

    /// <summary>True if the member was removed, so other members may already own its partitions.</summary>
    public bool IsLost { get; private set; }

    /// <summary>True if another process has taken over the group.instance.id. This is fatal.</summary>
    public bool IsFenced { get; private set; }

    /// <summary>False if the consumer has not subscribed and uses the group only to store offsets.</summary>
    public bool TakesPart { get; private set; }

    /// <summary>
    /// False for a subscribed consumer that is not in the group. Its commit would carry generation -1, like
    /// the commit of a manually assigned consumer. An empty group accepts such a commit, which could
    /// overwrite newer offsets of former members.
    /// </summary>
    public bool MayCommit => !TakesPart || Member.IsInGeneration;

    /// <summary>True if the member keeps its partitions while it rejoins (KIP-429).</summary>
    public abstract bool KeepsPartitions { get; }

    protected ClusterClient Cluster => cluster;

    protected IShard Shard => cluster.Shard;

    protected CoordinatorLink Coordinator => coordinator;

    protected GroupOptions Options => options;

    /// <summary>The reason for joining, which the coordinator logs.</summary>
    protected string Reason { get; private set; } = "";

    /// <summary>
    /// Incremented when the member joins, leaves or is removed. Background tasks stop when it changes.
    /// </summary>
    protected long Round { get; private set; }

    protected bool IsPollLate => Shard.Now >= _pollBy;

    /// <summary>Asks the consumer to join during its current or next poll.</summary>
    public void RequestJoin(string reason)
    {
        TakesPart = true;
        if (!NeedsJoin && !IsFenced)
        {
            NeedsJoin = true;
            Reason = reason;
            onNews();
        }
    }

    /// <summary>Starts joining in the background, with the subscribed topics and owned partitions.</summary>
    public void Join(IReadOnlyList<string> topics, IReadOnlyList<TopicPartition> owned, string? rack)
    {
        Invariant.Assert(!IsJoining && !IsLost);
        NeedsJoin = false;
        IsJoining = true;
        Begin(new MemberSubscription(Member.Id, Member.InstanceId, topics) { Owned = owned, Rack = rack });
    }

    /// <summary>Returns the assignment received since the last call, or null if there is none.</summary>
    public virtual IReadOnlyList<TopicPartition>? TakeAssignment()
    {
        var assignment = _assignment;
        _assignment = null;
        return assignment;
    }

    /// <summary>
    /// Called by the consumer after it has revoked all partitions outside the new assignment.
    /// </summary>
    public abstract void OnTaken(bool hasGivenUp);

    public bool TakeLoss()
    {
        var wasLost = IsLost;
        IsLost = false;
        return wasLost;
    }

    /// <summary>
    /// Returns and clears the error with which the member was rejected. FENCED_INSTANCE_ID is never cleared.
    /// </summary>
    public ErrorCode TakeFailure()
    {
        var failure = _failure;
        _failure = IsFenced ? failure : ErrorCode.None;
        return failure;
    }

    /// <summary>Suspends the max.poll.interval.ms deadline during a poll.</summary>
    public void OnPollBegun() => _pollBy = Instant.Never;

    public void OnPollEnded() => _pollBy = Shard.Now.PlusMs(options.PollIntervalMaxMs);

    public void LeaveIfPollIsLate()
    {
        if (IsPollLate && Member.IsInGeneration)
        {
            OnPollTimeout();
        }
    }

    /// <summary>
    /// Handles the error code of a heartbeat or commit. Ignores it if the request was sent with an earlier
    /// member id or generation.
    /// </summary>
    public abstract void OnRefused(GroupMember member, ErrorCode error);

    /// <summary>
    /// Leaves the group, so that the partitions are reassigned at once. A static member keeps its assignment,
    /// because it may return (KIP-345).
    /// </summary>
    public async EngineTask Leave(string reason)
    {
        var member = Member;
        Member = member.Forgotten();
        BeginRound();
        (NeedsJoin, IsJoining) = (false, false);
        if (member.Id.Length > 0)
        {
            await SendLeave(member, reason);
        }
    }

    protected abstract void Begin(MemberSubscription self);

    protected abstract EngineTask SendLeave(GroupMember member, string reason);

    protected void Assign(IReadOnlyList<TopicPartition> assignment)
    {
        _assignment = assignment;
        onNews();
    }

    /// <summary>Discards any pending assignment and invalidates the running background tasks.</summary>
    protected void BeginRound()
    {
        Round++;
        _assignment = null;
    }

    /// <summary>
    /// Marks the partitions as lost after the member was removed from the group. Unless it is fenced, the
    /// member rejoins as <paramref name="next"/>.
    /// </summary>
    protected void Lose(ErrorCode error, GroupMember next)
    {
        Shard.Trace.Mark("client.member-lost");
        BeginRound();
        Member = next;
        IsJoining = false;
        IsLost = true;
        IsFenced = error == ErrorCode.FencedInstanceId;
        NeedsJoin = !IsFenced;
        Reason = $"the member was refused: {error.KafkaName()}";
        if (error is not (ErrorCode.UnknownMemberId
            or ErrorCode.IllegalGeneration
            or ErrorCode.FencedMemberEpoch))
        {
            _failure = error;
        }
        onNews();
    }

    /// <summary>Leaves the group because the consumer has exceeded max.poll.interval.ms.</summary>
    protected void OnPollTimeout()
    {
        Shard.Trace.Mark("client.poll-too-late");
        _ = Leave("the consumer has not polled within max.poll.interval.ms");
        Lose(ErrorCode.UnknownMemberId, Member);
    }
}
