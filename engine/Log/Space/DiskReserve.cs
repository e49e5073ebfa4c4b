using System;

namespace Testbed.Log;

/// <summary>
/// The space that a node keeps free on a disk, and the part of it that each kind of write must leave.
/// </summary>
/// <remarks>
/// <code>
///   free space   refused below it
///   all          records of producers, and moves to this disk
///   3/4          copies from leaders; equal disks thus fill at the leader first, and the ISR stays whole
///   1/2          compaction, which needs space before it frees any
///   1/8          offset commits, other state of coordinators, new replicas and indexes
///   3/32         copies of share state, whose snapshots must be committed before older records can go
///   1/16         compaction of that state, which lets commits go on; the copy of a torn tail
/// </code>
/// The rest, at most 4 MiB, is for the metadata log, checkpoints and transaction markers.
/// </remarks>
internal readonly record struct DiskReserve(long Bytes)
{
    private const long MiB = 1 << 20;

    /// <summary>The part that the node holds back from other programs.</summary>
    public long HeldBytes => long.Min(Bytes / 2, 32 * MiB);

    /// <summary>Returns the configured reserve, or for -1 one that suits the size of the disk.</summary>
    public static DiskReserve Of(long configuredBytes, long totalBytes) => new(configuredBytes >= 0
        ? long.Min(configuredBytes, totalBytes)
        : long.Min(Math.Clamp(totalBytes / 20, 4 * MiB, 256 * MiB), totalBytes / 4));

    public long LeftBy(SpaceUse use) => use switch
    {
        SpaceUse.Records => Bytes,
        SpaceUse.Copies => Bytes / 4 * 3,
        SpaceUse.Compaction => Bytes / 2,
        SpaceUse.State => long.Min(Bytes / 8, 8 * MiB),
        SpaceUse.ShareCopies => LeftBy(SpaceUse.State) / 4 * 3,
        _ => LeftBy(SpaceUse.State) / 2,
    };
}

/// <summary>The kinds of writes, in the order in which a filling disk refuses them.</summary>
internal enum SpaceUse
{
    Records,
    Copies,
    Compaction,
    State,
    ShareCopies,
    StateCompaction,
}
