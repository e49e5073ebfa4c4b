using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Verifies the largest timestamp in a segment's time index against the batch that it points to. Timestamp
/// searches skip whole segments based on this value, and index files have no checksum.
/// </summary>
internal static class MaxTimestampCheck
{
    /// <summary>
    /// Returns false if that batch has another timestamp, is unreadable or is not within the first
    /// <paramref name="sizeBytes"/> bytes.
    /// </summary>
    public static async EngineTask<bool> IsRight(
        IShard shard, IDisk disk, IFile file, SegmentIndexes indexes, int sizeBytes)
    {
        var wanted = indexes.MaxTimestampOffset;
        var isNone = indexes.MaxTimestampMs < 0;
        var near = isNone ? 0 : indexes.Offsets.FloorByOffset(wanted).Position;
        var walker = new BatchWalker(shard, disk, file, near);
        var isRight = sizeBytes == 0 && isNone;
        while (walker.Position < sizeBytes && await walker.Peek(sizeBytes) is { } batch)
        {
            if (isNone || batch.EndOffset > wanted)
            {
                isRight = isNone
                    ? batch.MaxTimestampMs < 0
                    : batch.EndOffset == wanted + 1 && batch.MaxTimestampMs == indexes.MaxTimestampMs;
                break;
            }
            walker.Advance(batch);
        }
        walker.Release();
        return isRight;
    }
}
