using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The input of one compaction: the state of the log when the compaction starts.</summary>
public sealed record CleanTask
{
    /// <summary>
    /// All segments below <see cref="Bound"/>, oldest first. Clean segments are included, because records in
    /// the dirty range may supersede their values.
    /// </summary>
    public required IReadOnlyList<CleanSource> Sources { get; init; }

    /// <summary>
    /// The transaction index entries of all later segments, including the active one. These aborted
    /// transactions may have started in <see cref="Sources"/>.
    /// </summary>
    public required IReadOnlyList<AbortedTransaction> AbortedBeyond { get; init; }

    /// <summary>See <see cref="CleanableRange.FirstDirty"/>.</summary>
    public required Offset FirstDirty { get; init; }

    /// <summary>See <see cref="CleanableRange.Bound"/>.</summary>
    public required Offset Bound { get; init; }

    /// <summary>All producers for which the partition still has state.</summary>
    public required LiveProducers Producers { get; init; }

    public required RemovalRule Removal { get; init; }
}
