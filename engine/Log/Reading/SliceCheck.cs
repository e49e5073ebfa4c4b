using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>
/// Detects disk corruption by validating batches the first time they are served after their segment was
/// opened. The CRC does not cover the base offset, size and leader epoch, so clients cannot verify these
/// fields. They are compared with the adjacent batches instead.
/// </summary>
internal sealed class SliceCheck(IShard shard, LogStore store, LeaderEpochs epochs)
{
    private const string Wrong = "has an offset or a leader epoch that its neighbours contradict";

    /// <summary>
    /// Validates the bytes [start, end) of an open segment for a fetch at offset <paramref name="from"/>.
    /// Returns an error message, or null.
    /// </summary>
    public async EngineTask<string?> Run(Segment segment, int start, int end, Offset from)
    {
        var known = segment.Checked;
        if (known.Covers(start, end))
        {
            return null;
        }
        shard.Trace.Mark("slice-checked");
        var isActive = store.IsActive(segment);
        var written = segment.SizeBytes;
        var walker = new BatchWalker(
            shard, store.Disk, segment.File!, start, shard.Knobs.SegmentWalkBytes);
        var last = await Walk(walker, segment, end, from);
        var what = last.What;
        if (what is null && end < written && await walker.Peek(written) is { } next)
        {
            what = next.BaseOffset < last.End ? Wrong : null;
        }
        if (what is null && end == written && !isActive && last.End != segment.EndOffset
            && !store.MayHaveGap(segment.EndOffset))
        {
            what = $"ends at offset {last.End}, but the next segment begins at {segment.EndOffset}";
        }
        walker.Release();
        if (what is not null)
        {
            return $"the batch at byte {last.Position} of {Describe(segment)} {what}";
        }
        if (end == written && !isActive)
        {
            store.OnGapAllowed(last.End, segment.EndOffset);
        }
        known.Add(start, end);
        return null;
    }

    public string Describe(Segment segment) =>
        $"{store.Directory}/{LogFileNames.Segment(segment.BaseOffset)} in {store.Disk.Name}";

    private async EngineTask<Finding> Walk(BatchWalker walker, Segment segment, int end, Offset from)
    {
        var found = new Finding(walker.Position, segment.BaseOffset, null);
        var epoch = LeaderEpoch.None;
        Dictionary<ProducerId, Offset>? open = null;
        while (walker.Position < end)
        {
            if (await walker.Peek(end) is not { } batch)
            {
                return found with { What = "cannot be read or has an invalid size" };
            }
            var bytes = await walker.Bytes(batch);
            var latest = epoch == LeaderEpoch.None ? from : found.End;
            var isOutOfPlace = !segment.CanHold(batch, found.End)
                || batch.Epoch < epoch
                || batch.Epoch > epochs.Latest
                || (batch.BaseOffset > latest && !store.MayHaveGap(batch.BaseOffset));
            found = new Finding(walker.Position, batch.EndOffset, isOutOfPlace ? Wrong : null);
            if (!BatchCheck.IsBatch(bytes.Span))
            {
                found = found with { What = "has a wrong checksum" };
            }
            if (found.What is not null)
            {
                return found;
            }
            if (batch.Attributes.IsTransactional && !segment.IsAbortedProven)
            {
                CheckAborted(segment, batch, bytes.Span, open ??= []);
            }
            store.OnGapAllowed(latest, batch.BaseOffset);
            epoch = batch.Epoch;
            walker.Advance(batch);
        }
        return found;
    }

    /// <summary>
    /// Compares the transactions that start and end in the slice with the transaction index, which has no
    /// checksum if Kafka wrote it. The next search rebuilds an index that differs.
    /// </summary>
    private void CheckAborted(
        Segment segment, in StoredBatch batch, ReadOnlySpan<byte> bytes, Dictionary<ProducerId, Offset> open)
    {
        var producer = batch.Producer.ProducerId;
        if (!batch.Attributes.IsControl)
        {
            open.TryAdd(producer, batch.BaseOffset);
        }
        else if (open.Remove(producer, out var first) && BatchMarker.TryRead(bytes, out var marker))
        {
            var isListed = segment.Aborted!.EndedAt(batch.BaseOffset) is { } entry
                && entry.ProducerId == producer
                && entry.First <= first;
            if (isListed != (marker.Type == ControlRecordType.Abort) && !segment.IsRetired)
            {
                segment.IsAbortedDoubted = true;
                store.SetMayHaveAborted(segment.BaseOffset, true);
            }
        }
    }

    /// <param name="Position">The file position of the last batch checked.</param>
    /// <param name="End">The end offset of that batch. The next batch must not start below it.</param>
    /// <param name="What">The error message, or null if the batch is valid.</param>
    private readonly record struct Finding(int Position, Offset End, string? What);
}
