using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Coordinators;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Tracks the records in each batch of __transaction_state. Coordinators report records and logs report
/// batches in the same order, so the two can be matched.
/// </summary>
internal sealed class StateBatches
{
    // Neither is enumerated.
    private readonly Dictionary<(NodeId, TopicPartition), Queue<TransactionWritten>> _waiting = [];
    private readonly Dictionary<(TopicPartition, LeaderEpoch, Offset), List<TransactionWritten>> _batches =
        [];

    /// <summary>
    /// A new term begins, so the records that the last term left behind are never appended.
    /// </summary>
    public void OnLoaded(NodeId node, TopicPartition partition) => _waiting[(node, partition)] = [];

    public void OnWritten(NodeId node, in TransactionWritten written) =>
        _waiting[(node, written.Partition)].Enqueue(written);

    /// <summary>Only the leader's report counts, which precedes those of the followers.</summary>
    public void OnAppended(NodeId node, in BatchAppended batch)
    {
        var records = new List<TransactionWritten>();
        if (_batches.TryAdd((batch.Partition, batch.Epoch, batch.BaseOffset), records)
            && _waiting.TryGetValue((node, batch.Partition), out var waiting))
        {
            while (records.Count < batch.EndOffset - batch.BaseOffset && waiting.TryDequeue(out var record))
            {
                records.Add(record);
            }
        }
    }

    /// <summary>Returns a batch's records, without the tombstones that only confirm a leadership.</summary>
    public IEnumerable<TransactionWritten> Of(in BatchAppended batch) =>
        _batches[(batch.Partition, batch.Epoch, batch.BaseOffset)].Where(static one => one.Id.Length > 0);

    /// <summary>
    /// Returns the oldest change that the coordinator has applied but not appended, or null.
    /// </summary>
    public TransactionWritten? FirstWaiting(NodeId node, TopicPartition partition) =>
        _waiting.TryGetValue((node, partition), out var waiting) && waiting.TryPeek(out var first)
            ? first
            : null;
}
