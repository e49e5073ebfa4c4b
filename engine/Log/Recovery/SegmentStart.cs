using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Finds the position in a segment at which recovery starts to scan, given the offset below which batches are
/// trusted without a scan. The position is that of the last index entry below the trusted offset, or the
/// start of the segment if its indexes are unusable.
/// </summary>
internal sealed class SegmentStart(
    IShard shard, IDisk disk, SegmentFiles files, Segment segment, LogSettings settings)
{
    public int Position { get; private set; }

    /// <summary>The base offset of the batch at <see cref="Position"/>.</summary>
    public Offset Expected { get; private set; } = segment.BaseOffset;

    /// <summary>The index entries up to <see cref="Position"/>.</summary>
    public SegmentIndexes Indexes { get; private set; } =
        new(segment.BaseOffset, settings.IndexIntervalBytes);

    /// <summary>The aborted transactions whose marker is below the trusted offset.</summary>
    public AbortedTransactionIndex Aborted { get; private set; } = new();

    public SavedIndexes Saved { get; private set; }

    /// <summary>The max timestamp of the first batch if the scan skips that batch, otherwise -1.</summary>
    public long FirstTimestampMs { get; private set; } = -1;

    public async EngineTask<IoStatus> Find(IFile file, Offset from)
    {
        if (from <= segment.BaseOffset)
        {
            return IoStatus.Ok;
        }
        if (await files.ReadAborted(segment) is not { } aborted)
        {
            // The index was valid when the start was chosen. Without it, aborted records look committed.
            return IoStatus.Failed;
        }
        aborted.TruncateTo(from);
        (Aborted, Saved) = (aborted, new SavedIndexes(0, 0, aborted.Bytes.Length));
        if (await files.Read(segment, settings.IndexIntervalBytes) is not { } indexes)
        {
            shard.Trace.Mark("index-rebuilt");
            return IoStatus.Ok;
        }
        var entry = indexes.Offsets.FloorByOffset(from - 1);
        if (entry.Position == 0)
        {
            return IoStatus.Ok;
        }
        var walker = new BatchWalker(shard, disk, file, entry.Position);
        var batch = await walker.Peek(segment.SizeBytes);
        walker.Release();
        if (batch is not { } found
            || found.EndOffset != entry.Offset + 1
            || found.BaseOffset <= segment.BaseOffset)
        {
            shard.Trace.Mark("index-rebuilt");
            return walker.Status is IoStatus.Ok or IoStatus.Failed ? IoStatus.Ok : walker.Status;
        }
        indexes.TruncateTo(entry.Offset + 1);
        if (!await MaxTimestampCheck.IsRight(shard, disk, file, indexes, segment.SizeBytes))
        {
            shard.Trace.Mark("index-rebuilt");
            return IoStatus.Ok;
        }
        Take(indexes, entry.Position, found.BaseOffset);
        (_, FirstTimestampMs) = await BatchWalker.FirstTimestamp(shard, disk, file, segment.SizeBytes);
        return IoStatus.Ok;
    }

    private void Take(SegmentIndexes indexes, int position, Offset expected)
    {
        (Indexes, Position, Expected) = (indexes, position, expected);
        Saved = SavedIndexes.Of(indexes, Aborted);
    }
}
