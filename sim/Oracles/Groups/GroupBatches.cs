using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire.Records;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Tracks the records in each batch of __consumer_offsets, so that every replica's content is known.
/// Coordinators report records and logs report batches in the same order, so the two can be matched.
/// </summary>
internal sealed class GroupBatches(ReplicaLogs replicas)
{
    private readonly Dictionary<(int Node, TopicPartition Partition), Queue<GroupLogEntry>> _waiting =
        [];

    private readonly Dictionary<(TopicPartition Partition, int Epoch, long Base), List<GroupLogEntry>>
        _batches = [];

    // By base offset, the highest epoch that has written a batch. Only that batch can be committed.
    private readonly Dictionary<(TopicPartition Partition, Offset Base), int> _newest = [];

    public void OnWritten(NodeId node, TopicPartition partition, IEnumerable<GroupLogEntry> records)
    {
        if (!_waiting.TryGetValue((node.Value, partition), out var waiting))
        {
            waiting = [];
            _waiting.Add((node.Value, partition), waiting);
        }
        foreach (var record in records)
        {
            waiting.Enqueue(record);
        }
    }

    /// <summary>The node has stopped coordinating, so its pending records will never be appended.</summary>
    public void OnLeft(NodeId node, TopicPartition partition) => _waiting.Remove((node.Value, partition));

    public void OnAppended(NodeId node, in BatchAppended batch)
    {
        var count = batch.EndOffset.Value - batch.BaseOffset.Value;
        if (_waiting.TryGetValue((node.Value, batch.Partition), out var waiting) && waiting.Count >= count)
        {
            var records = new List<GroupLogEntry>();
            for (; count > 0; count--)
            {
                records.Add(waiting.Dequeue());
            }
            Add(batch.Partition, batch.Epoch, batch.BaseOffset, records);
        }
    }

    public void OnMarker(in TransactionalBatchAppended appended)
    {
        var (batch, isCommit) = (appended.Batch, appended.Marker?.Type == ControlRecordType.Commit);
        var marker = new GroupLogEntry(null, batch.Producer.ProducerId, isCommit);
        Add(appended.Partition, batch.Epoch, batch.BaseOffset, [marker]);
    }

    /// <summary>
    /// Returns all records and markers of a replica, in order, including those that were compacted before the
    /// replica got them. Returns null if some are unknown.
    /// </summary>
    public IReadOnlyList<GroupLogEntry>? Of(NodeId node, TopicPartition partition)
    {
        var (all, next) = (new List<GroupLogEntry>(), Offset.Zero);
        foreach (var batch in replicas.Of(node, partition).From(Offset.Zero))
        {
            while (next < batch.BaseOffset && _newest.TryGetValue((partition, next), out var epoch))
            {
                var compacted = _batches[(partition, epoch, next.Value)];
                all.AddRange(compacted);
                next += compacted.Count;
            }
            var key = (partition, batch.Epoch.Value, batch.BaseOffset.Value);
            if (batch.BaseOffset != next || !_batches.TryGetValue(key, out var records))
            {
                return null;
            }
            all.AddRange(records);
            next = batch.EndOffset;
        }
        return all;
    }

    private void Add(TopicPartition partition, LeaderEpoch epoch, Offset first, List<GroupLogEntry> entries)
    {
        _batches[(partition, epoch.Value, first.Value)] = entries;
        _newest[(partition, first)] = int.Max(epoch.Value, _newest.GetValueOrDefault((partition, first)));
    }
}

/// <summary>A record or a transaction marker in __consumer_offsets.</summary>
/// <param name="Record">The record; null for a marker.</param>
/// <param name="Producer">The producer of the transaction; null for a record outside a transaction.</param>
/// <param name="IsCommit">Whether the entry is a commit marker.</param>
internal readonly record struct GroupLogEntry(
    LoggedRecord? Record, ProducerId? Producer = null, bool IsCommit = false);
