using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Finds the largest timestamp in an offset range of a segment. Uses the time index unless its entry may be
/// that of a deleted record, and scans the batches that the index does not cover.
/// </summary>
/// <remarks>
/// The index and the batch headers may hold timestamps of records that compaction has removed. With
/// <paramref name="isExact"/>, the search reads the records and uses only their timestamps.
/// </remarks>
internal sealed class LatestInSegment(
    IShard shard, LogStore store, SegmentLoader loader, bool isExact = false)
{
    /// <summary>
    /// Returns the largest timestamp in [<paramref name="start"/>, <paramref name="bound"/>) of a pinned
    /// segment whose largest timestamp is known, or -1 if there is none.
    /// </summary>
    public async EngineTask<(IoStatus Status, long LatestMs)> In(Segment segment, Offset start, Offset bound)
    {
        var isFromBeginning = start <= segment.BaseOffset;
        if (!isExact && isFromBeginning && segment.EndOffset <= bound)
        {
            return (IoStatus.Ok, segment.MaxTimestampMs!.Value);
        }
        var status = await loader.Load(segment);
        if (status != IoStatus.Ok || isExact)
        {
            return status == IoStatus.Ok ? await Walk(segment, 0, start, bound, -1) : (status, -1);
        }
        (status, var near) = await loader.Near(segment, bound - 1);
        // For each offset index entry, the time index has the largest timestamp up to and including that
        // batch.
        var entry = segment.Indexes!.Times.FloorByOffset(near.Offset);
        var latestMs = near.Position > 0 ? entry.MaxTimestampMs : -1;
        if (status == IoStatus.Ok && segment.Indexes.Offsets.FloorByOffset(entry.Offset - 1).Offset < start)
        {
            latestMs = -1;
            (status, near) = await loader.Near(segment, start - 1);
        }
        return status == IoStatus.Ok
            ? await Walk(segment, near.Position, start, bound, latestMs)
            : (status, -1);
    }

    private async EngineTask<(IoStatus Status, long LatestMs)> Walk(
        Segment segment, int near, Offset start, Offset bound, long latestMs)
    {
        var walker = new BatchWalker(shard, store.Disk, segment.File!, near);
        var status = IoStatus.Ok;
        var written = segment.SizeBytes;
        while (walker.Position < written && status == IoStatus.Ok && latestMs != segment.MaxTimestampMs)
        {
            if (await walker.Peek(written) is not { } batch)
            {
                status = walker.Status;
                break;
            }
            if (batch.BaseOffset >= bound)
            {
                break;
            }
            var isWhole = !isExact && batch.BaseOffset >= start && batch.EndOffset <= bound;
            if (batch.EndOffset > start && batch.MaxTimestampMs > latestMs)
            {
                latestMs = isWhole
                    ? batch.MaxTimestampMs
                    : Math.Max(latestMs, Latest(await walker.Bytes(batch), start, bound));
                status = walker.Status;
            }
            walker.Advance(batch);
        }
        walker.Release();
        return (status, latestMs);
    }

    /// <summary>Returns the largest timestamp of the batch's records in range; -1 for a bad CRC.</summary>
    private long Latest(ReadOnlyMemory<byte> bytes, Offset start, Offset bound) =>
        BatchCheck.IsBatch(bytes.Span) ? new BatchTimes(shard.Buffers, start, bound).Latest(bytes.Span) : -1;
}
