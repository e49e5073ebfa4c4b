using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// A hash of consecutive batches, by which replicas compare their logs without sending them. It covers each
/// batch's checksum, and the fields that the checksum leaves out.
/// </summary>
/// <param name="Hash">The hash.</param>
/// <param name="End">The offset below which it covers all batches.</param>
/// <param name="SizeBytes">The size of those batches.</param>
internal readonly record struct BatchDigest(ulong Hash, Offset End, int SizeBytes)
{
    /// <summary>Why the batch at <see cref="End"/> cannot be read; otherwise null.</summary>
    public string? Problem { get; private init; }

    /// <summary>
    /// Reads and checks batches below <paramref name="end"/>, at least one and otherwise within the size.
    /// </summary>
    public static async EngineTask<BatchDigest> Read(
        IShard shard, PartitionLog log, Offset from, Offset end, int bytesMax)
    {
        var digest = new BatchDigest(StableHash.Seed, from, 0);
        while (digest.End < end && digest.SizeBytes < bytesMax && digest.Problem is null)
        {
            if (!log.IsUsable || digest.End < log.StartOffset || end > log.WrittenEnd)
            {
                return digest with { Problem = "its log has changed" };
            }
            var slice = await log.Read(digest.End, end, bytesMax - digest.SizeBytes, digest.SizeBytes == 0);
            if (slice is { Status: IoStatus.Ok, SizeBytes: 0 })
            {
                return slice.IsLimited ? digest : digest with { End = end };
            }
            digest = slice.Status == IoStatus.Ok
                ? await digest.With(shard, log.Disk, slice.Range)
                : digest with { Problem = slice.Damage ?? Unreadable(log.Disk, digest.End) };
            slice.Release();
        }
        return digest;
    }

    private static string Unreadable(IDisk disk, Offset offset) =>
        $"offset {offset} cannot be read in {disk.Name}";

    private async EngineTask<BatchDigest> With(IShard shard, IDisk disk, FileRange range)
    {
        var (digest, end) = (this, (int)range.Offset + range.Count);
        var walker =
            new BatchWalker(shard, disk, range.File, (int)range.Offset, shard.Knobs.SegmentWalkBytes);
        while (walker.Position < end && await walker.Peek(end) is { } batch)
        {
            var hash = StableHash.Add(digest.Hash, batch.BaseOffset.Value);
            hash = StableHash.Add(StableHash.Add(hash, batch.Epoch.Value), batch.Crc);
            digest = new(hash, batch.EndOffset, digest.SizeBytes + batch.SizeBytes);
            walker.Advance(batch);
        }
        walker.Release();
        return walker.Position == end ? digest : digest with { Problem = Unreadable(disk, digest.End) };
    }
}
