using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The inputs for opening a log that come from outside the partition's directory.</summary>
internal sealed record LogOpening
{
    /// <summary>The log start offset (DeleteRecords). Records below it may still be on disk.</summary>
    public Offset StartOffset { get; init; }

    /// <summary>
    /// The checkpointed recovery point. Batches below it were synced, so recovery scans only later ones.
    /// After a clean shutdown the scan does not depend on it.
    /// </summary>
    public Offset RecoveryPoint { get; init; }

    /// <summary>
    /// The log was synced below this offset, so an invalid batch there is damage and not a torn write. Unlike
    /// the recovery point, it says nothing about indexes and snapshots.
    /// </summary>
    internal Offset SyncedEnd { get; init; }

    /// <summary>The offset below which compaction, on this or another replica, may have left gaps.</summary>
    public Offset GapsEnd { get; init; }

    /// <summary>Whether <see cref="GapsEnd"/> holds only if the log has a <see cref="GapMarker"/>.</summary>
    internal bool NeedsGapMarker { get; init; }

    /// <summary>
    /// Whether the node shut down cleanly, so that all data is synced and no write is torn.
    /// </summary>
    public bool IsClean { get; init; }

    /// <summary>
    /// Whether to open the log even if it ends below its recovery point, as after restoring a backup. True if
    /// the partition has other replicas, from which the missing records can be fetched.
    /// </summary>
    public bool MayLackRecords { get; init; }

    /// <summary>The highest leader epoch that a valid batch can have.</summary>
    public LeaderEpoch NewestEpoch { get; init; } = new(int.MaxValue);

    internal KeptStart? KeptStart { get; init; }
}
