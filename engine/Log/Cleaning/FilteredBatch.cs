using Testbed.Compression;

namespace Testbed.Log;

/// <summary>The result of <see cref="BatchFilter"/> for one batch.</summary>
public readonly record struct FilteredBatch
{
    public required FilteredKind Kind { get; init; }

    /// <summary>The rebuilt batch, if any. The caller must release it.</summary>
    public LeasedBytes Bytes { get; init; }

    /// <summary>The number of removed records.</summary>
    public int RemovedCount { get; init; }

    /// <summary>The largest remaining timestamp or the log append time; -1 if there is none.</summary>
    public long MaxTimestampMs { get; init; }

    /// <summary>Damaged or Uncleanable for an unreadable batch, otherwise Cleaned.</summary>
    public CleanStatus Status { get; init; }

    /// <summary>The error message for an unreadable batch, otherwise null.</summary>
    public string? Problem { get; init; }

    internal static FilteredBatch Unreadable(CleanFailure failure) =>
        new() { Kind = FilteredKind.Unreadable, Status = failure.Status, Problem = failure.Reason };
}
