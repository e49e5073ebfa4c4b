using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The new segment that compaction wrote for a group of source segments.</summary>
/// <param name="Base">The base offset of the first source segment.</param>
/// <param name="End">
/// The exclusive end offset of the last batch, which compaction preserves. Equals the base offset if there
/// are no batches.
/// </param>
/// <param name="SizeBytes">The total size of the batches.</param>
/// <param name="MaxTimestampMs">The largest timestamp of the batches, or -1 if there is none.</param>
/// <param name="FirstTimestampMs">The max timestamp of the first batch, or -1 if there is none.</param>
/// <param name="Aborted">The entries of the `.txnindex` file. Without entries there is no file.</param>
public sealed record CleanedSegment(
    Offset Base,
    Offset End,
    int SizeBytes,
    long MaxTimestampMs,
    long FirstTimestampMs,
    IReadOnlyList<AbortedTransaction> Aborted);
