namespace Testbed.Log;

/// <summary>
/// How a compaction ended. If it ended early, the segment groups that were already swapped in stay compacted
/// and the other segments are unchanged.
/// </summary>
public enum CleanStatus
{
    /// <summary>The whole range was compacted, or as much of it as fit into the offset map.</summary>
    Cleaned = 0,

    /// <summary>The compaction was asked to stop.</summary>
    Stopped,

    /// <summary>A source segment was deleted or changed during the compaction. Retry later.</summary>
    Overtaken,

    /// <summary>A source segment is corrupt.</summary>
    Damaged,

    /// <summary>
    /// The log is readable but cannot be compacted. A batch has an unsupported codec, is too large after
    /// decompression or has too many keys for the offset map, or the new segment would be too large.
    /// </summary>
    Uncleanable,

    /// <summary>A disk operation failed. <see cref="CleanOutcome.Io"/> has the error.</summary>
    DiskFailed,
}
