using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Transactions;
using Testbed.Wire.Records;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The transactions of one partition below its highest high watermark. Compaction and retention are ignored.
/// </summary>
internal sealed class CommittedTransactions
{
    private readonly List<TransactionRun> _runs = [];                   // by first offset
    private readonly SortedDictionary<long, TransactionRun> _open = []; // by producer id
    private readonly List<TransactionalBatchAppended> _markers = [];    // appended since the last rebuild
    private readonly List<TransactionalBatchAppended> _rebuiltMarkers = [];

    // Neither is enumerated. The key of a batch is its leader epoch and base offset.
    private readonly Dictionary<(LeaderEpoch, Offset), TransactionalBatchAppended> _appended = [];
    private readonly Dictionary<Offset, TransactionRun> _byRecord = [];

    public IReadOnlyList<TransactionRun> Runs => _runs;

    /// <summary>Returns the transaction of a committed record; null if the record is in none.</summary>
    public TransactionRun? RunAt(Offset offset) => _byRecord.GetValueOrDefault(offset);

    /// <summary>Returns the batch as its leader appended it; null if it is not transactional.</summary>
    public TransactionalBatchAppended? Find(in BatchAppended batch) =>
        _appended.TryGetValue((batch.Epoch, batch.BaseOffset), out var found) ? found : null;

    /// <summary>Remembers a batch. The leader reports it first, and followers may get it compacted.</summary>
    public void OnAppended(in TransactionalBatchAppended appended)
    {
        _appended.TryAdd((appended.Batch.Epoch, appended.Batch.BaseOffset), appended);
        if (appended.Marker is not null)
        {
            _markers.Add(appended);
        }
    }

    /// <summary>Call when a replica has rebuilt its producer state for a log that ends here.</summary>
    public void OnRebuilt(Offset end)
    {
        _rebuiltMarkers.AddRange(_markers.FindAll(marker => marker.Batch.BaseOffset < end));
        _markers.RemoveAll(marker => marker.Batch.BaseOffset < end);
    }

    /// <summary>
    /// Whether a replica may treat a record's transaction as committed, or as aborted. A replica that has
    /// rebuilt its producer state also counts the markers above the high watermark, because a producer
    /// snapshot does not list their transactions, as in Kafka.
    /// </summary>
    public bool MayCountAs(Offset offset, TxnFate fate)
    {
        var run = RunAt(offset);
        if (run is not { Fate: TxnFate.Open })
        {
            return run?.Fate == fate;
        }

        // Only the producer's next marker ends the transaction. Each leader may have written its own.
        var type = fate == TxnFate.Committed ? ControlRecordType.Commit : ControlRecordType.Abort;
        return _rebuiltMarkers
            .Where(it => it.Batch.Producer.ProducerId == run.Producer && it.Batch.BaseOffset > offset)
            .GroupBy(static it => it.Batch.Epoch)
            .Any(markers => markers.MinBy(static it => it.Batch.BaseOffset).Marker?.Type == type);
    }

    public void OnData(in StoredBatch batch)
    {
        var producer = batch.Producer.ProducerId;
        if (!_open.TryGetValue(producer.Value, out var run))
        {
            run = new TransactionRun(producer, batch.BaseOffset);
            _open.Add(producer.Value, run);
            _runs.Add(run);
        }
        for (var offset = batch.BaseOffset; offset < batch.EndOffset; offset += 1)
        {
            _byRecord[offset] = run;
        }
    }

    public void OnMarker(in StoredBatch batch, bool isCommit)
    {
        if (_open.Remove(batch.Producer.ProducerId.Value, out var run))
        {
            (run.Marker, run.Fate) = (batch.BaseOffset, isCommit ? TxnFate.Committed : TxnFate.Aborted);
        }
    }
}
