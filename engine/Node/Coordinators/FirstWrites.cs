using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Transactions;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Tracks the producers that are about to open a transaction in a partition, like Kafka's verification
/// guards (KAFKA-14884). A marker revokes the producer's guard, because the coordinator's confirmation may
/// then refer to a transaction that has ended. A batch appended after its marker would hang for ever.
/// </summary>
internal sealed class FirstWrites : IDeadlineSink<FirstWrite>
{
    /// <summary>Limits the memory for producers that never get a marker, such as fenced ones.</summary>
    private const long LifetimeMs = 120_000;

    private readonly IShard _shard;

    // One guard for each epoch, so that a fenced producer's batch does not replace its successor's guard.
    private readonly SortedDictionary<(TopicPartition, long Producer), List<FirstWrite>> _guards = [];
    private readonly DeadlineQueue<FirstWrite> _expiries;

    public FirstWrites(IShard shard)
    {
        _shard = shard;
        _expiries = new DeadlineQueue<FirstWrite>(shard, this);
    }

    /// <summary>Returns the guard for a batch. Must be called before the coordinator is asked.</summary>
    public FirstWrite Begin(Partition partition, ProducerStamp producer, int sequence)
    {
        var key = (partition.Name, producer.Id.Value);
        if (_guards.GetValueOrDefault(key)?.Find(it => it.Producer == producer) is { } known)
        {
            if (known.TopicId == partition.TopicId)
            {
                sequence = Math.Min(known.SequenceMin, sequence);
                known.SequenceMin = sequence;
            }
            if (IsValid(known, partition))
            {
                return known;
            }
            _expiries.Remove(known.Expiry);
            OnDeadline(known);
        }
        var guard = new FirstWrite(partition.Name, producer, partition.Leading)
        {
            SequenceMin = sequence,
            TopicId = partition.TopicId,
        };
        guard.Expiry = _expiries.Add(_shard.Now.PlusMs(LifetimeMs), guard);
        _guards.TryAdd(key, []);
        _guards[key].Add(guard);
        return guard;
    }

    /// <summary>Whether the partition has had no marker of the producer and no other leader since.</summary>
    public bool IsValid(FirstWrite guard, Partition partition) =>
        guard.Leadership == partition.Leading
        && _guards.GetValueOrDefault((guard.Partition, guard.Producer.Id.Value))?.Contains(guard) == true;

    public void OnMarker(TopicPartition partition, ProducerId producer)
    {
        if (_guards.Remove((partition, producer.Value), out var guards))
        {
            guards.ForEach(guard => _expiries.Remove(guard.Expiry));
        }
    }

    public void OnDeadline(FirstWrite row)
    {
        var key = (row.Partition, row.Producer.Id.Value);
        _guards[key].Remove(row);
        if (_guards[key] is [])
        {
            _guards.Remove(key);
        }
    }
}

/// <summary>The guard of one producer in one partition.</summary>
internal sealed class FirstWrite(TopicPartition partition, ProducerStamp producer, LeaderCore? leadership)
{
    public TopicPartition Partition => partition;

    public ProducerStamp Producer => producer;

    public LeaderCore? Leadership => leadership;

    /// <summary>
    /// The lowest sequence that the producer has tried to write. A partition accepts any sequence from an
    /// unknown producer, so a later batch could otherwise overtake one that must be retried.
    /// </summary>
    public int SequenceMin { get; set; }

    /// <summary>Keeps a recreated topic from waiting for a sequence that the deleted topic has.</summary>
    public Uuid TopicId { get; init; }

    public HeapHandle Expiry { get; set; }
}
