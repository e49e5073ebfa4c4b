using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The equivalent of KafkaConsumer: reads partitions assigned by its group or by the caller, and commits
/// offsets. Heartbeats run in the background, but rebalances are applied in <see cref="Poll"/>. A consumer
/// that stops polling for too long leaves the group. Calls must not overlap, except for <see cref="Close"/>.
/// </summary>
public sealed class GroupConsumer
{
    private readonly ClusterClient _cluster;
    private readonly IShard _shard;
    private readonly GroupOptions _options;
    private readonly ConsumerOptions _reading;
    private readonly PartitionConsumer _reader;
    private readonly GroupOffsetClient _offsets;
    private readonly GroupMembership _membership;
    private readonly MemberCommits _commits;
    private readonly ConsumedPartitions _partitions;
    private readonly WaitList _pollEnds;
    private IReadOnlyList<string> _topics = [];    // sorted; empty unless subscribed
    private readonly RebalanceCalls _calls = new();
    private Instant _commitAt;
    private bool _isPolling;
    private bool _isClosed;

    public GroupConsumer(ClusterClient cluster, GroupOptions options, ConsumerOptions reading)
    {
        Invariant.Assert(options.GroupId.Length > 0 && options.Assignors.Count > 0);
        _cluster = cluster;
        _shard = cluster.Shard;
        _options = options;
        _reading = reading;
        _reader = new PartitionConsumer(cluster, reading with
        {
            StopsWhereTruncated = reading.StopsWhereTruncated || options.OffsetReset == OffsetReset.None,
        });
        _pollEnds = new WaitList(_shard);
        var coordinator = new CoordinatorLink(cluster, options.GroupId);
        _offsets = new GroupOffsetClient(cluster, coordinator);
        _membership = options.Protocol == GroupProtocol.Consumer
            ? new ConsumerProtocolMembership(cluster, coordinator, options, _reader.Interrupt)
            : new ClassicProtocolMembership(cluster, coordinator, options, _reader.Interrupt);
        _commits = new MemberCommits(cluster, _offsets, _membership, options);
        _partitions = new ConsumedPartitions(cluster, _reader, _offsets, options, reading.Isolation);
        _commitAt = _shard.Now.PlusMs(options.AutoCommitIntervalMs);
    }

    /// <summary>The currently assigned partitions, sorted.</summary>
    public IReadOnlyList<TopicPartition> Assignment => _partitions.All;

    /// <summary>The member id; empty before the consumer joins the group and after it leaves.</summary>
    public string MemberId => _membership.Member.Id;

    /// <summary>The generation or member epoch; -1 while the consumer is not in the group.</summary>
    public int Generation => _membership.Member.Generation;

    /// <summary>
    /// The group and the current membership, for <see cref="TransactionalProducer.SendOffsets"/>. Read it
    /// together with the offsets, without a poll in between.
    /// </summary>
    public ConsumerGroupIdentity GroupMetadata => new(_options.GroupId)
    {
        MemberId = MemberId,
        Generation = Generation,
        InstanceId = _membership.Member.InstanceId,
        IsOutsideGroup = !_membership.MayCommit,
    };

    /// <summary>
    /// Replaces the subscription with one or more topics, which need not exist yet. Cannot be combined with
    /// <see cref="Assign"/>.
    /// </summary>
    public void Subscribe(IReadOnlyList<string> topics, IRebalanceListener? listener = null)
    {
        Invariant.Assert(topics.Count > 0);
        Invariant.Assert(_topics.Count > 0 || _partitions.All.Count == 0);
        _topics = [.. new SortedSet<string>(topics, StringComparer.Ordinal)];
        _calls.Listener = listener;
        _membership.RequestJoin("the consumer has subscribed");
    }

    /// <summary>
    /// Reads exactly these partitions, regardless of other consumers. The group is used only to store
    /// offsets. Cannot be combined with <see cref="Subscribe"/>.
    /// </summary>
    public void Assign(IReadOnlyList<TopicPartition> partitions)
    {
        Invariant.Assert(_topics.Count == 0);
        var wanted = new SortedSet<TopicPartition>(partitions);
        if (_options.AutoCommit)
        {
            _ = CommitAsync();
        }
        _partitions.Remove([.. _partitions.All.Where(one => !wanted.Contains(one))]);
        _partitions.Add([.. wanted.Where(one => !_partitions.Contains(one))]);
    }

    /// <summary>
    /// Returns the records of one partition as soon as there are any, a partition or group error, or an empty
    /// result after <paramref name="waitMs"/> milliseconds. Revoking partitions can take longer, because it
    /// commits offsets and awaits the listener. FENCED_INSTANCE_ID is fatal; after other errors the caller
    /// may poll again. An exception from the listener is rethrown here or by <see cref="Close"/> and does not
    /// stop the consumer.
    /// </summary>
    public async EngineTask<ConsumerPoll> Poll(long waitMs)
    {
        Invariant.Assert(!_isPolling);
        if (_isClosed)
        {
            return await _reader.Poll(waitMs);    // returns nothing; Close does not wait for it
        }
        _isPolling = true;
        var deadline = _shard.Now.PlusMs(waitMs);
        var poll = await PollOnce(deadline);
        while (poll.IsNothing && _shard.Now < deadline && !_isClosed && !_calls.HasFailed)
        {
            poll = await PollOnce(deadline);
        }
        _membership.OnPollEnded();
        _isPolling = false;
        _pollEnds.WakeAll();
        if (poll.IsNothing)
        {
            _calls.ThrowFailure();    // only from an empty poll, so that no records are lost
        }
        return poll;
    }

    /// <summary>
    /// Leaves the group now if max.poll.interval.ms has passed since the last poll. Without this call, the
    /// consumer notices that only when its next heartbeat is due.
    /// </summary>
    public void LeaveIfPollIsLate() => _membership.LeaveIfPollIsLate();

    /// <summary>Sets the position of an assigned partition, and resumes fetching after an error.</summary>
    public void Seek(TopicPartition partition, Offset to) => _partitions.Seek(partition, to);

    /// <summary>
    /// Moves all assigned partitions back to their committed offsets, as needed after an aborted transaction.
    /// The lookup runs in the background, and polls return no records until it ends.
    /// </summary>
    public void SeekToCommitted() => _partitions.SeekToCommitted();

    /// <summary>Stops returning records of a partition until it is resumed or unassigned.</summary>
    public void Pause(TopicPartition partition) => _reader.Pause(partition);

    public void Resume(TopicPartition partition) => _reader.Pause(partition, isPaused: false);

    /// <summary>
    /// Returns the next offset to read from an assigned partition; None during the initial lookup.
    /// </summary>
    public Offset Position(TopicPartition partition) => _reader.Position(partition);

    /// <summary>Returns the positions of assigned partitions that have one, as offsets to commit.</summary>
    public SortedDictionary<TopicPartition, OffsetAndMetadata> Positions() =>
        _partitions.Positions(_partitions.All);

    /// <summary>Returns the group's committed offsets for these partitions.</summary>
    public EngineTask<CommittedOffsets> Committed(IReadOnlyList<TopicPartition> partitions, long timeoutMs) =>
        _offsets.Fetch(partitions, _shard.Now.PlusMs(timeoutMs));

    /// <summary>
    /// Commits the current positions, and retries retriable errors until the timeout. Fails with
    /// UNKNOWN_MEMBER_ID if a subscribed consumer is not in the group, because other members may have read
    /// further.
    /// </summary>
    public EngineTask<CommitResult> Commit(long timeoutMs) => Commit(Positions(), timeoutMs);

    /// <summary>Commits the given offsets. Each is the next offset to read.</summary>
    public EngineTask<CommitResult> Commit(
        SortedDictionary<TopicPartition, OffsetAndMetadata> offsets, long timeoutMs) =>
        _commits.Commit(offsets, _shard.Now.PlusMs(timeoutMs));

    /// <summary>
    /// Commits the current positions without retries. The caller need not await the result, because commits
    /// are sent in order.
    /// </summary>
    public EngineTask<CommitResult> CommitAsync() => _commits.CommitOnce(Positions());

    /// <summary>
    /// Revokes all partitions and leaves the group. A waiting poll returns an empty result. Must not be
    /// called from a rebalance listener. The <see cref="ClusterClient"/> stays open.
    /// </summary>
    public async EngineTask Close()
    {
        if (_isClosed)
        {
            return;
        }
        _isClosed = true;
        _reader.Stop();
        while (_isPolling)
        {
            await _pollEnds.Wait(Instant.Never);
        }
        await Revoke(_partitions.All, _membership.TakeLoss());
        await Commit([], _options.CommitTimeoutMs);    // waits for earlier asynchronous commits
        await _membership.Leave("the consumer is being closed");
        _reader.Close();
        _calls.ThrowFailure();
    }

    private async EngineTask<ConsumerPoll> PollOnce(Instant deadline)
    {
        _membership.OnPollEnded();    // max.poll.interval.ms also limits the rebalance listener
        if (_topics.Count > 0 && await FollowGroup() is var error && error != ErrorCode.None)
        {
            await _shard.Delay(_cluster.Options.RetryBackoffMs);
            return ConsumerPoll.Failed(error);
        }
        if (_calls.HasFailed)
        {
            return ConsumerPoll.Nothing;
        }
        _membership.OnPollBegun();
        CommitIfDue();
        var commitsWhileWaiting = _options is { AutoCommit: true, AutoCommitIntervalMs: > 0 };
        var until = commitsWhileWaiting && _commitAt < deadline ? _commitAt : deadline;
        var now = _shard.Now;
        var poll = await _reader.Poll(until > now ? until.MsSince(now) + 1 : 0);
        if (poll.Error == ErrorCode.OffsetOutOfRange && _options.OffsetReset != OffsetReset.None)
        {
            _partitions.Reset(poll.Partition!.Value);
            return ConsumerPoll.Nothing;
        }
        return poll;
    }

    /// <summary>
    /// Handles lost partitions, a new assignment and a pending rejoin. Returns the group error, if any.
    /// </summary>
    private async EngineTask<ErrorCode> FollowGroup()
    {
        if (_membership.TakeLoss())
        {
            await Revoke(_partitions.All, isLost: true);
        }
        if (_membership.TakeAssignment() is { } assignment)
        {
            await Take(assignment);
        }
        if (_membership.NeedsJoin && !_membership.IsJoining)
        {
            var isKept = _membership.KeepsPartitions;
            await Revoke([.. _partitions.All.Where(one => !isKept || !_topics.Contains(one.Topic))]);
            if (!_membership.IsLost && !_isClosed)
            {
                _membership.Join(_topics, _partitions.All, _reading.Rack);
            }
        }
        return _membership.TakeFailure();
    }

    /// <summary>
    /// Applies an assignment. Revokes removed partitions first, so that other members can get them (KIP-429).
    /// </summary>
    private async EngineTask Take(IReadOnlyList<TopicPartition> assignment)
    {
        var revoked = _partitions.All.Except(assignment).ToList();
        var added = assignment.Except(_partitions.All).ToList();
        await Revoke(revoked);
        if (_membership.IsLost)
        {
            return;
        }
        _membership.OnTaken(hasGivenUp: revoked.Count > 0);
        _partitions.Add(added);
        await _calls.OnAssigned(added);
    }

    private async EngineTask Revoke(IReadOnlyList<TopicPartition> partitions, bool isLost = false)
    {
        if (partitions.Count == 0)
        {
            return;
        }
        if (_options.AutoCommit && !isLost)
        {
            await Commit(_partitions.Positions(partitions), _options.CommitTimeoutMs);
        }
        isLost |= _membership.IsLost;    // the commit may have revealed that the member was removed
        await (isLost ? _calls.OnLost(partitions) : _calls.OnRevoked(partitions));
        _partitions.Remove(partitions);
    }

    private void CommitIfDue()
    {
        if (_options.AutoCommit && _shard.Now >= _commitAt)
        {
            _commitAt = _shard.Now.PlusMs(_options.AutoCommitIntervalMs);
            _ = CommitAsync();
        }
    }
}
