using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Combines the two parts of a <see cref="ProducerSnapshot"/> file. Kafka's part has one row per producer,
/// with its last batch. Testbed appends rows for the producers' other recent batches.
/// </summary>
internal sealed class SnapshotAssembly
{
    private readonly List<SnapshotRow> _rows;
    private readonly Offset _end;
    private readonly Dictionary<long, List<RecentBatch>> _more = [];    // by producer id, oldest first

    public SnapshotAssembly(List<SnapshotRow> rows, Offset end)
    {
        _rows = rows;
        _end = end;
        IsConsistent = true;
        var begins = new HashSet<long>();
        foreach (var row in rows)
        {
            IsConsistent &= _more.TryAdd(row.ProducerId, []);
            IsConsistent &= row.TransactionStart < 0 || begins.Add(row.TransactionStart);
        }
    }

    /// <summary>Whether all producer ids and all start offsets of open transactions are unique.</summary>
    public bool IsConsistent { get; }

    /// <summary>
    /// Adds a batch from the rows that Testbed appends to Kafka's snapshot format. Returns false if the
    /// producer is unknown or already has five batches. Also returns false unless the batch is above the
    /// previous one and below the snapshot's offset.
    /// </summary>
    public bool TryAdd(in SnapshotBatchRow row)
    {
        var batch = row.Batch;
        if (!_more.TryGetValue(row.Id.Value, out var known)
            || known.Count == ProducerState.WindowBatches
            || batch.BaseOffset < (known.Count == 0 ? Offset.Zero : known[^1].EndOffset)
            || batch.EndOffset <= batch.BaseOffset
            || batch.EndOffset > _end)
        {
            return false;
        }
        known.Add(batch);
        return true;
    }

    public List<ProducerSnapshotEntry> Entries()
    {
        var entries = new List<ProducerSnapshotEntry>(_rows.Count);
        foreach (var row in _rows)
        {
            var batches = _more[row.ProducerId];
            if (row.HasBatch && (batches.Count == 0 || batches[^1].EndOffset.Value - 1 < row.LastOffset))
            {
                batches.Add(row.LastBatch());
            }
            entries.Add(new ProducerSnapshotEntry(
                new ProducerId(row.ProducerId),
                row.Epoch,
                row.CoordinatorEpoch,
                row.TransactionStart < 0 ? null : new Offset(row.TransactionStart),
                row.TimestampMs,
                batches));
        }
        return entries;
    }
}
