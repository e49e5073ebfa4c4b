using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Rebuilds the producer state at an offset of an open log. Loads the newest snapshot at or below that offset
/// and replays the batch headers after it.
/// </summary>
internal sealed class ProducerReplay(IShard shard, LogStore store)
{
    public ProducerStates States { get; private set; } = new();

    /// <summary>Replays the batches below <paramref name="end"/>, which must be a batch boundary.</summary>
    public async EngineTask<IoStatus> Run(Offset end)
    {
        var from = Offset.Zero;
        if (await store.Snapshots.NewestUpTo(end) is { } snapshot)
        {
            (from, States) = snapshot;
        }
        var segment = store.SegmentOf(from);
        while (segment is not null && segment.BaseOffset < end)
        {
            var status = await Replay(segment, from, end);
            if (status != IoStatus.Ok)
            {
                return status;
            }
            segment = store.SegmentOf(segment.EndOffset);
        }
        return IoStatus.Ok;
    }

    private async EngineTask<IoStatus> Replay(Segment segment, Offset from, Offset end)
    {
        // Open the file directly, because this replay may be part of loading the segment's indexes.
        var opened = await store.Disk.Open(
            store.PathOf(LogFileNames.Segment(segment.BaseOffset)), OpenMode.Existing);
        if (opened.File is not { } file)
        {
            return opened.Status;
        }
        var near = segment.Indexes?.Offsets.FloorByOffset(from) ?? new OffsetPosition(segment.BaseOffset, 0);
        var walker = new BatchWalker(shard, store.Disk, file, near.Position, shard.Knobs.SegmentWalkBytes);
        if (near.Position > 0 && (await walker.Peek(segment.SizeBytes))?.EndOffset != near.Offset + 1)
        {
            // The index is corrupt, so scan from the start. The next read that uses it will rebuild it.
            walker.Release();
            walker = new BatchWalker(shard, store.Disk, file, 0, shard.Knobs.SegmentWalkBytes);
        }
        var status = IoStatus.Ok;
        while (walker.Position < segment.SizeBytes)
        {
            if (await walker.Peek(segment.SizeBytes) is not { } batch
                || !segment.CanHold(batch, segment.BaseOffset))
            {
                status = walker.Status == IoStatus.Ok ? IoStatus.Failed : walker.Status;
                break;
            }
            if (batch.BaseOffset >= end)
            {
                break;
            }
            if (batch.BaseOffset >= from)
            {
                var marker = batch.Attributes.IsControl
                    ? await walker.Bytes(batch)
                    : ReadOnlyMemory<byte>.Empty;
                States.OnAppended(batch, marker.Span, shard.Now);
            }
            walker.Advance(batch);
        }
        walker.Release();
        store.Disk.Close(file);
        return status;
    }
}
