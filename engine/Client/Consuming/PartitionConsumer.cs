using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// Consumes manually assigned partitions from given offsets, without a group or offset commits. Verifies the
/// CRC of every batch. Only one <see cref="Poll"/> may run at a time.
/// </summary>
public sealed class PartitionConsumer
{
    private readonly ClusterClient _cluster;
    private readonly IShard _shard;
    private readonly ConsumerOptions _options;
    private readonly Fetcher _fetcher;
    private readonly List<AssignedPartition> _partitions = [];    // in order of assignment
    private int _turn;                                            // index that the next poll checks first
    private bool _isPolling;
    private bool _isInterrupted;
    private bool _isClosed;

    public PartitionConsumer(ClusterClient cluster, ConsumerOptions options)
    {
        Invariant.Assert(options.PollRecordsMax >= 1);
        _cluster = cluster;
        _shard = cluster.Shard;
        _options = options;
        _fetcher = new Fetcher(cluster, options);
    }

    /// <summary>
    /// Starts reading a partition at a non-negative offset. The partition must not be assigned already.
    /// </summary>
    public void Assign(TopicPartition partition, Offset from)
    {
        Invariant.Assert(from >= Offset.Zero);
        Add(partition, from);
        _fetcher.WakeAll();
    }

    /// <summary>Assigns a partition that is not fetched until a seek sets its position.</summary>
    internal void AssignWithoutPosition(TopicPartition partition) =>
        Add(partition, Offset.None, isBoundToTopicId: true);

    /// <summary>Stops reading the partition. Returns false if it was not assigned.</summary>
    public bool Unassign(TopicPartition partition)
    {
        var assigned = Find(partition);
        assigned?.Seek(assigned.Position, assigned.LastEpoch, Uuid.Zero);
        return assigned is not null && _partitions.Remove(assigned);
    }

    /// <summary>Sets the position of an assigned partition, and resumes fetching after an error.</summary>
    public void Seek(TopicPartition partition, Offset to) =>
        Seek(partition, to, LeaderEpoch.None, TopicNow(partition));

    /// <summary>Returns the topic id from the cached metadata; zero if unknown.</summary>
    internal Uuid TopicNow(TopicPartition partition) =>
        _cluster.Metadata.TryTopic(partition.Topic, out var topic) ? topic.Id : Uuid.Zero;

    /// <inheritdoc cref="Seek(TopicPartition, Offset)"/>
    /// <param name="partition">An assigned partition.</param>
    /// <param name="to">The offset to be read next.</param>
    /// <param name="lastEpoch">
    /// The leader epoch of the record before the offset, or None if unknown. If that record was truncated,
    /// reading continues at the truncation offset.
    /// </param>
    /// <param name="topicId">The id of the topic that the offset refers to; zero if unknown.</param>
    internal void Seek(TopicPartition partition, Offset to, LeaderEpoch lastEpoch, Uuid topicId)
    {
        var assigned = Find(partition);
        Invariant.Assert(assigned is not null);
        assigned.Seek(to, lastEpoch, topicId);
        _fetcher.WakeAll();
    }

    /// <summary>Pauses or resumes an assigned partition. Its position is kept.</summary>
    public void Pause(TopicPartition partition, bool isPaused = true)
    {
        var assigned = Find(partition);
        Invariant.Assert(assigned is not null);
        assigned.IsPaused = isPaused;
        _fetcher.WakeAll();
    }

    /// <summary>Returns the next offset to read from an assigned partition.</summary>
    public Offset Position(TopicPartition partition)
    {
        var assigned = Find(partition);
        Invariant.Assert(assigned is not null);
        return assigned.Position;
    }

    /// <summary>
    /// Returns the records or the error of one partition as soon as there are any, serving partitions round
    /// robin. Returns an empty result after <paramref name="waitMs"/> milliseconds.
    /// </summary>
    public async EngineTask<ConsumerPoll> Poll(long waitMs)
    {
        Invariant.Assert(!_isPolling);
        if (_isClosed)
        {
            await _shard.Delay(1);    // yield, so that a poll loop cannot starve other work
            return ConsumerPoll.Nothing;
        }
        _isPolling = true;
        var deadline = _shard.Now.PlusMs(waitMs);
        var isThereTime = true;
        var poll = ConsumerPoll.Nothing;
        while (!_isClosed && !TryTake(out poll) && isThereTime && !_isInterrupted)
        {
            isThereTime = await WaitForFetch(deadline);
        }
        _isInterrupted = false;
        _isPolling = false;
        return poll;
    }

    /// <summary>Returns the id of the topic that the position refers to; zero if unknown.</summary>
    internal Uuid TopicOf(TopicPartition partition) => Find(partition)?.TopicId ?? Uuid.Zero;

    /// <summary>Returns the leader epoch of the record before the position; None if unknown.</summary>
    internal LeaderEpoch LastEpochOf(TopicPartition partition) =>
        Find(partition)?.LastEpoch ?? LeaderEpoch.None;

    /// <summary>Makes a poll return this error. The partition is not fetched again until a seek.</summary>
    internal void Fail(TopicPartition partition, ErrorCode error)
    {
        Find(partition)?.OnFailed(error);
        _fetcher.WakeAll();
    }

    /// <summary>Makes the running poll, or else the next one, return without waiting for data.</summary>
    internal void Interrupt()
    {
        _isInterrupted = true;
        _fetcher.WakeAll();
    }

    /// <summary>
    /// Makes a waiting poll and all later polls return nothing. The positions stay available for a final
    /// commit, and do not advance past records that a closing application might never process.
    /// </summary>
    internal void Stop()
    {
        _isClosed = true;
        _fetcher.WakeAll();
    }

    /// <summary>Unassigns all partitions. A waiting poll returns an empty result.</summary>
    public void Close()
    {
        _isClosed = true;
        _partitions.Clear();
        _fetcher.Release();
    }

    private void Add(TopicPartition partition, Offset from, bool isBoundToTopicId = false)
    {
        Invariant.Assert(Find(partition) is null);
        _partitions.Add(new AssignedPartition(
            partition, from, _cluster.NewBackoff("client.fetch-retry"), isBoundToTopicId));
    }

    private AssignedPartition? Find(TopicPartition id) => _partitions.Find(partition => partition.Id == id);

    /// <summary>
    /// Starts fetches and waits for a response or the end of a backoff. Returns false at the deadline.
    /// </summary>
    internal async EngineTask<bool> WaitForFetch(Instant deadline)
    {
        _fetcher.Start(_partitions);
        if (_partitions.Exists(static partition => partition is { HasSomething: true, IsPaused: false }))
        {
            return true;    // an error was detected without sending a request
        }
        var until = EarliestRetry(deadline);
        return await _fetcher.WaitForArrival(until) || until < deadline;
    }

    /// <summary>Returns the earliest end of a fetch backoff, capped at the deadline.</summary>
    private Instant EarliestRetry(Instant deadline)
    {
        var earliest = deadline;
        foreach (var partition in _partitions)
        {
            var isPausing = !partition.HasSomething && !partition.NeedsSeek && !partition.IsInFlight
                && partition.RetryAt > _shard.Now;
            earliest = isPausing && partition.RetryAt < earliest ? partition.RetryAt : earliest;
        }
        return earliest;
    }

    /// <summary>Takes the records or the error of one partition, without waiting.</summary>
    internal bool TryTake(out ConsumerPoll poll)
    {
        for (var i = 0; i < _partitions.Count; i++)
        {
            var partition = _partitions[(_turn + i) % _partitions.Count];
            if (partition.HasSomething && !partition.IsPaused)
            {
                _turn = (_turn + i + 1) % _partitions.Count;
                poll = Take(partition);
                _fetcher.Start(_partitions);
                return true;
            }
        }
        poll = ConsumerPoll.Nothing;
        return false;
    }

    private ConsumerPoll Take(AssignedPartition partition)
    {
        var records = new List<ConsumedRecord>();
        var readableEnd = Offset.None;
        if (partition.Fetched is { } fetched)
        {
            readableEnd = fetched.ReadableEnd;
            var position = partition.Position;
            var error = fetched.Take(ref position, _options.PollRecordsMax, records);
            partition.OnRead(position, fetched.LastEpoch ?? partition.LastEpoch);
            End(partition, fetched, error);
        }
        var reported = records.Count == 0 ? TakeError(partition) : ErrorCode.None;
        return new ConsumerPoll(partition.Id, reported, records, partition.Position, readableEnd);
    }

    private static void End(AssignedPartition partition, FetchedBytes fetched, ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            partition.OnFailed(error);
        }
        else if (fetched.IsEmpty)
        {
            partition.OnEmptied();
        }
    }

    private static ErrorCode TakeError(AssignedPartition partition) =>
        partition.Error == ErrorCode.None ? ErrorCode.None : partition.TakeError();
}
