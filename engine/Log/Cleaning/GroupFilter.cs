using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>
/// Filters the batches of a group, the consecutive segments that compaction merges into one. Appends the
/// remaining batches to the new segment. The totals are reset for each group; the transaction state carries
/// over to the next group.
/// </summary>
internal sealed class GroupFilter(
    IShard shard, CleanTask task, OffsetMap map, CleanedTransactions transactions, CleanSettings settings)
    : IBatchVisitor
{
    private readonly BatchFilter _filter =
        new(shard.Buffers, map, task.Removal, settings.DeleteRetentionMs) { Memory = shard.Memory };
    private readonly ByteBuffer _scratch = new(shard.Buffers);
    private CleanedWriter _output = null!;    // set by Begin
    private bool _isLastSource;
    private int _leaderEpoch;    // the highest epoch of all batches so far

    public bool IsDone => false;

    public int WorkBytes => _filter.WorkBytes;

    /// <summary>The counts of data removed from the current group.</summary>
    public CleanTotals Totals { get; private set; } = new();

    /// <summary>Whether any batch of the current group was dropped or rebuilt.</summary>
    public bool HasChanged { get; private set; }

    /// <summary>Starts the next group of segments.</summary>
    public void Begin(CleanedWriter output)
    {
        _output = output;
        Totals = new CleanTotals();
        HasChanged = false;
    }

    /// <summary>
    /// Starts the next source segment. <paramref name="isLast"/> is true if it contains the last batch of the
    /// group.
    /// </summary>
    public void BeginSource(CleanSource source, bool isLast)
    {
        _isLastSource = isLast;
        Totals.BytesBefore += source.SizeBytes;
    }

    public CleanFailure? Take(RecordBatch batch, bool isLast)
    {
        ControlBatchKind? kind =
            batch.Attributes.IsControl ? ControlBatches.KindOf(batch, _scratch) : null;
        var ended = kind is ControlBatchKind.Commit or ControlBatchKind.Abort
            ? transactions.OnMarker(new ProducerId(batch.ProducerId), new Offset(batch.LastOffset))
            : default;
        var facts = new CleanedBatch(
            new Offset(batch.LastOffset),
            batch.Attributes.IsControl,
            IsSettled(batch, kind, ended),
            task.Producers.IsLastBatch(batch),
            isLast && _isLastSource,
            batch.DeleteHorizonMs)
        {
            BeginsEpoch = batch.PartitionLeaderEpoch > _leaderEpoch,
        };
        _leaderEpoch = int.Max(_leaderEpoch, batch.PartitionLeaderEpoch);
        var keeping = BatchRetention.Of(facts, task.Removal);
        var filtered = _filter.Filter(batch, keeping);
        if (filtered.Kind == FilteredKind.Unreadable)
        {
            return CleanFailure.Of(filtered.Status, filtered.Problem!);
        }
        Count(batch, keeping, filtered);
        if (keeping.KeepsRecords && ended is { HasRecords: true, Aborted: { } aborted }
            && aborted.Last.Value == batch.LastOffset)
        {
            _output.AddAborted(aborted);
        }
        return Append(batch, filtered);
    }

    public void Release()
    {
        _filter.Release();
        _scratch.Release();
    }

    /// <summary>
    /// Whether the batch is aborted data, or a marker whose transaction has no records left.
    /// </summary>
    private bool IsSettled(RecordBatch batch, ControlBatchKind? kind, EndedTransaction ended) => kind switch
    {
        null => batch.Attributes.IsTransactional
            && transactions.OnData(new ProducerId(batch.ProducerId), new Offset(batch.LastOffset)),
        ControlBatchKind.Emptied => true,
        ControlBatchKind.Other => false,
        _ => !ended.HasRecords,
    };

    private CleanFailure? Append(RecordBatch batch, in FilteredBatch filtered)
    {
        switch (filtered.Kind)
        {
            case FilteredKind.Dropped:
                HasChanged = true;
                return null;
            case FilteredKind.Rebuilt:
                HasChanged = true;
                var failure = _output.Append(new RecordBatch(filtered.Bytes.Span));
                filtered.Bytes.Release();
                return failure;
            default:
                return _output.Append(batch);
        }
    }

    private void Count(RecordBatch batch, in BatchDecision keeping, in FilteredBatch filtered)
    {
        var isMarkerRemoved = batch.Attributes.IsControl && filtered.RemovedCount > 0;
        Totals.RecordsRemoved += filtered.RemovedCount;
        Totals.TombstonesRemoved += _filter.RemovedTombstones.Count;
        Totals.MarkersRemoved += isMarkerRemoved ? 1 : 0;
        if (filtered.Kind == FilteredKind.Rebuilt && filtered.RemovedCount == batch.RecordsCount)
        {
            shard.Trace.Mark("batch-emptied-by-cleaning");
        }
        if (keeping.StartsHorizon && filtered.Kind == FilteredKind.Rebuilt)
        {
            shard.Trace.Mark("marker-gets-its-delete-horizon");
        }
        if (shard.Trace.IsListening)
        {
            Totals.Tombstones.AddRange(_filter.RemovedTombstones);
            if (isMarkerRemoved)
            {
                Totals.Markers.Add(
                    new RemovedMarker(new ProducerId(batch.ProducerId), new Offset(batch.LastOffset)));
            }
        }
    }
}
