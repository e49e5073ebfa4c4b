using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The result of one compaction.</summary>
public sealed record CleanOutcome
{
    public required CleanStatus Status { get; init; }

    /// <summary>The new cleaner checkpoint (first dirty offset). Set only on success.</summary>
    public Offset CleanedEnd { get; init; } = Offset.None;

    /// <summary>The disk error, or Ok if there was none. NoSpace may be temporary.</summary>
    public IoStatus Io { get; init; }

    /// <summary>The error message, or null on success.</summary>
    public string? Reason { get; init; }

    /// <summary>The size of the batches in the replaced segments.</summary>
    public long BytesBefore { get; init; }

    /// <summary>The size of the batches in the new segments.</summary>
    public long BytesAfter { get; init; }

    public long RecordsRemoved { get; init; }

    public long TombstonesRemoved { get; init; }

    public long MarkersRemoved { get; init; }
}
