using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The properties of a segment that retention and compaction use to select segments.</summary>
/// <param name="Base">The base offset.</param>
/// <param name="End">The end offset, exclusive. Compaction may leave a gap before the next segment.</param>
/// <param name="SizeBytes">The size of the batches, without indexes.</param>
/// <param name="MaxTimestampMs">
/// The largest record timestamp, or the file's modification time if no record has one. In Unix milliseconds;
/// -1 if unknown.
/// </param>
/// <param name="FirstTimestampMs">The max timestamp of the first batch, or -1 if there is none.</param>
public readonly record struct SegmentFacts(
    Offset Base, Offset End, int SizeBytes, long MaxTimestampMs, long FirstTimestampMs);
