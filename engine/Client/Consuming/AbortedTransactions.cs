using System.Collections.Generic;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Client;

/// <summary>
/// Identifies the fetched batches that belong to aborted transactions. The Fetch response lists the producer
/// and first offset of each. All transactional batches of that producer from there to the abort marker are
/// aborted.
/// </summary>
internal sealed class AbortedTransactions
{
    private readonly Queue<FetchResponseAbortedTransaction> _toCome;    // sorted by first offset
    private readonly HashSet<long> _open = [];    // producers inside an aborted transaction

    public AbortedTransactions(List<FetchResponseAbortedTransaction>? aborted)
    {
        var sorted = new List<FetchResponseAbortedTransaction>(aborted ?? []);
        sorted.Sort((left, right) => left.FirstOffset != right.FirstOffset
            ? left.FirstOffset.CompareTo(right.FirstOffset)
            : left.ProducerId.CompareTo(right.ProducerId));
        _toCome = new Queue<FetchResponseAbortedTransaction>(sorted);
    }

    /// <summary>
    /// Returns true if the batch was aborted. Must be called for each batch in offset order.
    /// </summary>
    public bool Hides(in RecordBatch batch)
    {
        while (_toCome.TryPeek(out var next) && next.FirstOffset <= batch.LastOffset)
        {
            _open.Add(next.ProducerId);
            _toCome.Dequeue();
        }
        return batch.Attributes.IsTransactional && _open.Contains(batch.ProducerId);
    }

    /// <summary>Called at the abort marker that ends the producer's transaction.</summary>
    public void OnAborted(long producerId) => _open.Remove(producerId);
}
