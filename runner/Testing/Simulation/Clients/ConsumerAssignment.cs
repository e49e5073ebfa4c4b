using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using EngineError = Testbed.Wire.ErrorCode;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The partitions of a consumer, with librdkafka's view of each: the position after the last returned record,
/// the stored offset, and the pause flag.
/// </summary>
internal sealed class ConsumerAssignment(ClientLink link, RdKafkaConsumerSettings settings)
{
    private const long TailBase = -2_000;    // librdkafka's offset TailBase - n means n before the end

    private readonly SortedDictionary<EnginePartition, HeldPartition> _held = [];

    // The pause flag of each partition that was ever assigned. It outlives a rebalance, as in librdkafka.
    private readonly SortedDictionary<EnginePartition, bool> _isPaused = [];
    private readonly OffsetFinder _finder = new(link.Cluster);

    /// <summary>The consumer that reads the partitions. It is replaced when a subscription ends.</summary>
    public GroupConsumer Group { get; set; } = new(link.Cluster, settings.Group, settings.Reading);

    public IEnumerable<HeldPartition> All => _held.Values;

    public HeldPartition? Find(EnginePartition partition) => _held.GetValueOrDefault(partition);

    /// <summary>Starts tracking a partition that <see cref="Group"/> already has.</summary>
    public void Add(TopicPartitionOffset start)
    {
        var partition = start.TopicPartition.ToEngine();
        var held = _held[partition] = new HeldPartition(partition);
        held.StartsAtCommitted = start.Offset == Offset.Unset || start.Offset == Offset.Stored;
        if (!held.StartsAtCommitted)
        {
            Seek(held, start.Offset);
        }
        _isPaused.TryAdd(partition, false);
        Pause(held, _isPaused[partition]);
    }

    public void Remove(IEnumerable<EnginePartition> partitions) =>
        partitions.ToList().ForEach(partition => _held.Remove(partition));

    /// <summary>
    /// Moves to an offset. Special offsets such as Offset.End are looked up in the background.
    /// </summary>
    public void Seek(HeldPartition held, Offset to)
    {
        (held.SeekCount, held.IsSeeking, held.EndReportedAt, held.End) =
            (held.SeekCount + 1, to.Value < 0, null, null);
        if (held.IsSeeking)
        {
            _ = LookUp(held, to);
        }
        else
        {
            Group.Seek(held.Id, new EngineOffset(to.Value));
        }
        Pause(held, held.IsPaused);
    }

    /// <summary>Pauses or resumes for the service. Returns false for a partition never assigned.</summary>
    public bool TryPause(EnginePartition partition, bool isPaused)
    {
        if (!_isPaused.ContainsKey(partition))
        {
            return false;
        }
        _isPaused[partition] = isPaused;
        if (Find(partition) is { IsDeclined: false } held)
        {
            Pause(held, isPaused);
        }
        return true;
    }

    public void Pause(HeldPartition held, bool isPaused)
    {
        held.IsPaused = isPaused;
        if (isPaused || held.IsSeeking)
        {
            Group.Pause(held.Id);
        }
        else
        {
            Group.Resume(held.Id);
        }
    }

    /// <summary>The offset that the next fetch starts at; None while it is being looked up.</summary>
    public EngineOffset NextOffset(HeldPartition held) =>
        held.IsSeeking ? EngineOffset.None : Group.Position(held.Id);

    /// <summary>
    /// Returns a partition whose end is reached and not yet reported. An empty fetch does not tell the end,
    /// so the consumer looks it up if it has received no record since the assignment or the last seek.
    /// </summary>
    public HeldPartition? FindUnreportedEnd()
    {
        foreach (var held in All.Where(static held => !held.IsPaused))
        {
            var next = NextOffset(held);
            if (next >= EngineOffset.Zero && held.End is null && !held.IsFindingEnd)
            {
                _ = FindEnd(held);
            }
            if (next >= held.End && held.EndReportedAt != next)
            {
                return held;
            }
        }
        return null;
    }

    public EngineTask<OffsetLookupResult> Find(EnginePartition partition, long timestampMs, long timeoutMs) =>
        _finder.Find(partition, timestampMs, settings.Reading.Isolation, link.Shard.Now.PlusMs(timeoutMs));

    private async EngineTask FindEnd(HeldPartition held)
    {
        held.IsFindingEnd = true;
        var found = await Find(held.Id, OffsetFinder.Latest, link.Cluster.Options.RequestTimeoutMs);
        held.IsFindingEnd = false;
        held.End ??= found.Error == EngineError.None ? found.Offset : null;
    }

    private async EngineTask LookUp(HeldPartition held, Offset to)
    {
        var seek = held.SeekCount;
        while (IsWanted())
        {
            var found = await Resolve(held.Id, to);
            if (found >= EngineOffset.Zero && IsWanted())
            {
                Seek(held, found.Value);
                return;
            }
            await link.Shard.Delay(link.Cluster.Options.RetryBackoffMaxMs);
        }

        bool IsWanted() => Find(held.Id) == held && held.SeekCount == seek && !link.Cluster.IsClosed;
    }

    private async EngineTask<EngineOffset> Resolve(EnginePartition partition, Offset to)
    {
        var timeoutMs = link.Cluster.Options.RequestTimeoutMs;
        var isEarliest = to == Offset.Beginning;
        if (!isEarliest && to != Offset.End && to.Value > TailBase)
        {
            var committed = await Group.Committed([partition], timeoutMs);
            if (!committed.IsOk || committed.Offsets.ContainsKey(partition))
            {
                return committed.IsOk ? committed.Offsets[partition].Offset : EngineOffset.None;
            }
            isEarliest = settings.Group.OffsetReset == OffsetReset.Earliest;
        }
        var found =
            await Find(partition, isEarliest ? OffsetFinder.Earliest : OffsetFinder.Latest, timeoutMs);
        var back = Math.Max(TailBase - to.Value, 0);
        return found.Error == EngineError.None
            ? new EngineOffset(Math.Max(found.Offset.Value - back, 0))
            : EngineOffset.None;
    }
}
