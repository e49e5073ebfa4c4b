using System;
using System.Buffers.Binary;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Verifies the largest timestamp in a segment's time index against the batch that it points to. Timestamp
/// searches skip whole segments based on this value, and index files have no checksum.
/// </summary>
internal static class MaxTimestampCheck
{
    private const int PieceBytes = 1024;

    /// <summary>
    /// Returns false if that batch has another timestamp, is unreadable or is not within the first
    /// <paramref name="sizeBytes"/> bytes.
    /// </summary>
    public static EngineTask<bool> IsRight(
        IShard shard, IDisk disk, IFile file, SegmentIndexes indexes, int sizeBytes)
    {
        var entry = new TimeIndexEntry(indexes.MaxTimestampMs, indexes.MaxTimestampOffset);
        var near = entry.MaxTimestampMs < 0 ? 0 : indexes.Offsets.FloorByOffset(entry.Offset).Position;
        return Matches(new BatchWalker(shard, disk, file, near), entry, sizeBytes);
    }

    /// <summary>
    /// Reads the largest timestamp of an inactive segment from a few index entries, without loading the
    /// indexes. Returns null if the batch does not confirm it.
    /// </summary>
    public static async EngineTask<long?> Read(IShard shard, LogStore store, Segment segment)
    {
        var disk = store.Disk;
        var times = (await Open(LogFileNames.TimeIndexSuffix)).File;
        var entry = times is null ? null : await LastEntry(disk, times, segment.BaseOffset);
        Close(times);
        if (entry is not { MaxTimestampMs: > 0 } last)
        {
            return null;    // zeros may be Kafka's padding
        }
        var offsets = (await Open(LogFileNames.OffsetIndexSuffix)).File;
        var near = offsets is null ? -1 : await Floor(disk, offsets, last.Offset - segment.BaseOffset);
        Close(offsets);
        var file = near < 0 ? null : (await Open(LogFileNames.SegmentSuffix)).File;
        var isRight = file is not null
            && await Matches(new BatchWalker(shard, disk, file, near, PieceBytes), last, segment.SizeBytes);
        Close(file);
        return isRight ? last.MaxTimestampMs : null;

        EngineOp<OpenedFile> Open(string suffix) =>
            disk.Open(store.PathOf(LogFileNames.OfSegment(segment.BaseOffset, suffix)), OpenMode.Existing);

        void Close(IFile? opened)
        {
            if (opened is not null)
            {
                disk.Close(opened);
            }
        }
    }

    /// <summary>Whether the walker reaches the batch that the entry describes. Releases the walker.</summary>
    public static async EngineTask<bool> Matches(BatchWalker walker, TimeIndexEntry entry, int sizeBytes)
    {
        var isNone = entry.MaxTimestampMs < 0;
        var isRight = sizeBytes == 0 && isNone;
        while (walker.Position < sizeBytes && await walker.Peek(sizeBytes) is { } batch)
        {
            if (isNone || batch.EndOffset > entry.Offset)
            {
                isRight = isNone
                    ? batch.MaxTimestampMs < 0
                    : batch.EndOffset == entry.Offset + 1 && batch.MaxTimestampMs == entry.MaxTimestampMs;
                break;
            }
            walker.Advance(batch);
        }
        walker.Release();
        return isRight;
    }

    private static async EngineTask<TimeIndexEntry?> LastEntry(IDisk disk, IFile times, Offset baseOffset)
    {
        var bytes = new byte[TimeIndex.EntryBytes];
        return times.Length >= bytes.Length
            && (await disk.Read(times, times.Length - bytes.Length, bytes)).IsOk
                ? TimeIndex.TryParse(baseOffset, bytes, new Offset(long.MaxValue), out _)?.Last
                : null;
    }

    /// <summary>
    /// Bisects an offset index file, and returns a position; negative after a failure. Tries the last entry
    /// first, because timestamps usually rise.
    /// </summary>
    private static async EngineTask<int> Floor(IDisk disk, IFile offsets, long relativeOffset)
    {
        var entry = new byte[OffsetIndex.EntryBytes];
        var (low, high, position) = (0L, offsets.Length / entry.Length, 0);
        for (var i = high - 1; low < high; i = (low + high) / 2)
        {
            if (!(await disk.Read(offsets, i * entry.Length, entry)).IsOk)
            {
                return -1;
            }
            if (BinaryPrimitives.ReadInt32BigEndian(entry) <= relativeOffset)
            {
                (low, position) = (i + 1, BinaryPrimitives.ReadInt32BigEndian(entry.AsSpan(4)));
            }
            else
            {
                high = i;
            }
        }
        return position;
    }
}
