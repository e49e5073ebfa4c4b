using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The partitions that a group member reads. Looks up the start position of each: the committed offset, or
/// else according to <see cref="OffsetReset"/>. A seek during the lookup overrides its result.
/// </summary>
internal sealed class ConsumedPartitions(
    ClusterClient cluster, PartitionConsumer reader, GroupOffsetClient offsets, GroupOptions options,
    IsolationLevel isolation)
{
    // Each offset lookup or seek takes the next value of a counter, and this map has the latest value per
    // partition. The result of a lookup with an older value is ignored.
    private readonly SortedDictionary<TopicPartition, long> _turns = [];
    private readonly OffsetFinder _finder = new(cluster);
    private long _lastTurn;

    /// <summary>The assigned partitions, sorted.</summary>
    public IReadOnlyList<TopicPartition> All => [.. _turns.Keys];

    public bool Contains(TopicPartition partition) => _turns.ContainsKey(partition);

    /// <summary>Returns the positions to commit, omitting partitions that have no position yet.</summary>
    public SortedDictionary<TopicPartition, OffsetAndMetadata> Positions(
        IReadOnlyList<TopicPartition> partitions)
    {
        var positions = new SortedDictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var partition in partitions)
        {
            if (Contains(partition) && reader.Position(partition) is var at && at >= Offset.Zero)
            {
                positions.Add(partition, new OffsetAndMetadata(at, reader.LastEpochOf(partition), "")
                {
                    TopicId = reader.TopicOf(partition),
                });
            }
        }
        return positions;
    }

    public void Add(IReadOnlyList<TopicPartition> partitions)
    {
        foreach (var partition in partitions)
        {
            reader.AssignWithoutPosition(partition);
        }
        LookUp(partitions);
    }

    /// <summary>Drops all positions and looks them up as for newly assigned partitions.</summary>
    public void SeekToCommitted()
    {
        foreach (var partition in _turns.Keys)
        {
            reader.Seek(partition, Offset.None, LeaderEpoch.None, Uuid.Zero);
        }
        LookUp(All);
    }

    public void Remove(IReadOnlyList<TopicPartition> partitions)
    {
        foreach (var partition in partitions)
        {
            _turns.Remove(partition);
            reader.Unassign(partition);
        }
    }

    public void Seek(TopicPartition partition, Offset to)
    {
        Invariant.Assert(Contains(partition));
        TakeTurn(partition);
        reader.Seek(partition, to);
    }

    /// <summary>Applies auto.offset.reset after the position was found to be out of range.</summary>
    public void Reset(TopicPartition partition) => _ = Reset(partition, TakeTurn(partition));

    private void LookUp(IReadOnlyList<TopicPartition> partitions)
    {
        if (partitions.Count == 0)
        {
            return;
        }
        var turns = new SortedDictionary<TopicPartition, long>();
        foreach (var partition in partitions)
        {
            turns.Add(partition, TakeTurn(partition));
        }
        _ = Begin(turns);
    }

    private long TakeTurn(TopicPartition partition) => _turns[partition] = ++_lastTurn;

    private bool IsCurrent(TopicPartition partition, long turn) =>
        _turns.GetValueOrDefault(partition) == turn && !cluster.IsClosed;

    /// <summary>
    /// Looks up the start positions. Partitions of deleted or just recreated topics are retried without
    /// delaying the others.
    /// </summary>
    private async EngineTask Begin(SortedDictionary<TopicPartition, long> turns)
    {
        var backoff = cluster.NewBackoff("client.begin-retry");
        while (turns.Count > 0)
        {
            foreach (var partition in turns.Keys)
            {
                cluster.Metadata.MarkUsed(partition.Topic, cluster.Shard.Now);
            }
            if (!turns.Keys.All(IsTopicKnown))
            {
                await cluster.Refresh(cluster.Shard.Now.PlusMs(cluster.Options.MetadataTimeoutMs));
            }
            turns = await BeginAtCommitted(turns);
            if (turns.Count > 0)
            {
                await cluster.Shard.Delay(backoff.NextMs());
            }
        }
    }

    /// <summary>
    /// Seeks to the committed offsets. Returns the partitions to retry because their topic is unknown.
    /// </summary>
    private async EngineTask<SortedDictionary<TopicPartition, long>> BeginAtCommitted(
        SortedDictionary<TopicPartition, long> turns)
    {
        var asked = new SortedSet<TopicPartition>(turns.Keys.Where(IsTopicKnown));
        var committed = new CommittedOffsets(ErrorCode.None, []);
        while (asked.Any(one => IsCurrent(one, turns[one])))
        {
            var deadline = cluster.Shard.Now.PlusMs(options.CommitTimeoutMs);
            committed = await offsets.Fetch([.. asked], deadline, waitsForTopics: false);
            if (!committed.Error.IsRetriable())
            {
                break;
            }
        }
        var unknown = new SortedDictionary<TopicPartition, long>();
        foreach (var (partition, turn) in turns.Where(one => IsCurrent(one.Key, one.Value)))
        {
            if (!asked.Contains(partition) || committed.Unknown.Contains(partition))
            {
                unknown.Add(partition, turn);
            }
            else if (!committed.IsOk)
            {
                reader.Fail(partition, committed.Error);
            }
            else if (committed.Offsets.TryGetValue(partition, out var found))
            {
                reader.Seek(partition, found.Offset, found.Epoch, found.TopicId);
            }
            else
            {
                _ = Reset(partition, turn);
            }
        }
        return unknown;
    }

    private bool IsTopicKnown(TopicPartition partition) =>
        cluster.Metadata.TopicOf(partition.Topic).IsFound;

    private async EngineTask Reset(TopicPartition partition, long turn)
    {
        if (options.OffsetReset == OffsetReset.None)
        {
            reader.Fail(partition, ErrorCode.OffsetOutOfRange);
            return;
        }
        cluster.Shard.Trace.Mark("client.offset-reset");
        var topic = reader.TopicNow(partition);
        var found = await FindBeginning(partition, turn);
        if (!IsCurrent(partition, turn))
        {
            return;
        }
        if (found.Error == ErrorCode.None)
        {
            reader.Seek(partition, found.Offset, LeaderEpoch.None, topic);
        }
        else
        {
            reader.Fail(partition, found.Error);
        }
    }

    private async EngineTask<OffsetLookupResult> FindBeginning(TopicPartition partition, long turn)
    {
        if (options.OffsetReset == OffsetReset.ByDuration)
        {
            var sinceMs = long.Max(0, cluster.Shard.WallMs - options.OffsetResetAgeMs);
            var found = await Find(partition, turn, sinceMs);
            if (found.Error != ErrorCode.None || found.Offset >= Offset.Zero)
            {
                return found;
            }
        }
        var isEarliest = options.OffsetReset == OffsetReset.Earliest;
        return await Find(partition, turn, isEarliest ? OffsetFinder.Earliest : OffsetFinder.Latest);
    }

    /// <summary>Looks up an offset, and retries for as long as the result is still needed.</summary>
    private async EngineTask<OffsetLookupResult> Find(TopicPartition partition, long turn, long timestampMs)
    {
        var found = new OffsetLookupResult(ErrorCode.RequestTimedOut, Offset.None, timestampMs);
        while (found.Error.IsRetriable() && IsCurrent(partition, turn))
        {
            var deadline = cluster.Shard.Now.PlusMs(cluster.Options.RequestTimeoutMs);
            found = await _finder.Find(partition, timestampMs, isolation, deadline);
        }
        return found;
    }
}
