using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Scans segments during recovery. Validates each batch and updates the indexes, leader epochs and producer
/// state. A batch's leader epoch must be between that of the previous batch and
/// <see cref="LogOpening.NewestEpoch"/>, normally the partition's leader epoch in the cluster metadata.
/// </summary>
internal sealed class SegmentScan(
    IShard shard, LogStore store, LogState state, LogOpening opening, Offset producersFrom)
{
    private LeaderEpoch _lastEpoch = LeaderEpoch.None;
    private Lease _piece = shard.Buffers.Rent(0);    // a new log has nothing to read
    private string? _impossible;    // error for a batch with a valid CRC but a bad offset or epoch

    /// <summary>The end offset of the last valid batch.</summary>
    public Offset Expected { get; private set; } = state.StartOffset;

    /// <summary>An error message if the scan ended at a valid batch with an unexpected offset.</summary>
    public string? Misplaced { get; private set; }

    /// <summary>The number of offsets that are missing just below the last valid batch.</summary>
    public long LastGap { get; private set; }

    public void Release() => _piece.Release();

    /// <summary>
    /// Scans from the segment's SizeBytes and advances it to the end of the last valid batch. Returns an
    /// error message if a read fails or a batch with a valid CRC has an impossible offset or epoch; otherwise
    /// null.
    /// </summary>
    public async EngineTask<string?> Run(Segment segment, Offset expected)
    {
        Expected = expected;
        var length = segment.File!.Length;
        while (segment.SizeBytes < length)
        {
            Reserve((int)Math.Min(length, shard.Knobs.RecoveryReadBytes));
            var read = await store.Disk.Read(segment.File, segment.SizeBytes, _piece.Memory);
            if (!read.IsOk)
            {
                return "cannot be read";
            }
            _piece.MarkUsed(read.Count);
            var taken = TakeBatches(segment, read.Count);
            store.LogDir.ExaminedBytes += taken;
            if (_impossible is not null)
            {
                return _impossible;
            }
            if (taken > 0)
            {
                continue;
            }
            var size = BatchCheck.SizeOf(_piece.Span[..read.Count]);
            if (size <= _piece.Capacity || size > length - segment.SizeBytes)
            {
                return null;
            }
            Reserve((int)size);
        }
        return null;
    }

    private void Reserve(int sizeBytes)
    {
        if (_piece.Capacity < sizeBytes)
        {
            _piece.Release();
            _piece = shard.Buffers.Rent(sizeBytes);
        }
    }

    private int TakeBatches(Segment segment, int count)
    {
        var taken = 0;
        while (IsNext(_piece.Span[taken..count]))
        {
            var bytes = _piece.Span[taken..];
            var batch = StoredBatch.Read(bytes);
            if (batch.Epoch < _lastEpoch || batch.Epoch.Value < 0 || batch.Epoch > opening.NewestEpoch)
            {
                _impossible = $"has a batch at byte {segment.SizeBytes} with leader epoch {batch.Epoch}, "
                    + $"which is not between {_lastEpoch} and {opening.NewestEpoch}";
                break;
            }
            if (!segment.IsNear(batch))
            {
                _impossible = $"has a batch at byte {segment.SizeBytes} with offset {batch.BaseOffset}, "
                    + "which is too far from the segment's base offset";
                break;
            }
            Take(segment, batch, bytes[..batch.SizeBytes]);
            taken += batch.SizeBytes;
        }
        Misplaced = Contradiction(segment, _piece.Span[taken..count]);
        return taken;
    }

    /// <summary>
    /// Describes a whole batch that does not continue the log. The CRC does not cover the base offset. Where
    /// gaps are allowed, only the next batch reveals a base offset that corruption has raised.
    /// </summary>
    private string? Contradiction(Segment segment, ReadOnlySpan<byte> bytes)
    {
        var size = BatchCheck.SizeOf(bytes);
        if (size > bytes.Length || !BatchCheck.IsBatch(bytes[..(int)size]))
        {
            return null;
        }
        var offset = StoredBatch.Read(bytes).BaseOffset;
        return $"has a batch at byte {segment.SizeBytes} with offset {offset} after a batch that ends at "
            + $"{Expected}" + (offset > Expected && opening.NeedsGapMarker
                ? $"; if compaction has left that gap, delete the file {GapMarker.FileName} beside it"
                : "");
    }

    private bool IsNext(ReadOnlySpan<byte> bytes) => store.Settings.IsCompacted || Expected < opening.GapsEnd
        ? BatchCheck.IsValidAbove(bytes, Expected - 1)
        : BatchCheck.IsValid(bytes, Expected);

    private void Take(Segment segment, in StoredBatch batch, ReadOnlySpan<byte> bytes)
    {
        if (segment.SizeBytes == 0)
        {
            state.FirstTimestampMs = batch.MaxTimestampMs;
        }
        segment.OnWritten(batch.Span);
        if (state.Epochs.EpochAt(batch.BaseOffset) != batch.Epoch)
        {
            state.Epochs.TruncateFromEnd(batch.BaseOffset);
            state.Epochs.Assign(batch.Epoch, batch.BaseOffset);
        }
        if (batch.BaseOffset >= producersFrom
            && state.Producers.OnAppended(batch, bytes, shard.Now) is { IsAborted: true } ended)
        {
            segment.Aborted!.Add(ended.ToAborted());
        }
        store.OnGapAllowed(Expected, batch.BaseOffset);
        LastGap = batch.BaseOffset.Value - Expected.Value;
        _lastEpoch = batch.Epoch;
        Expected = batch.EndOffset;
    }
}
