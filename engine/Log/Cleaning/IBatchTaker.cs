using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>Receives the validated batches of a segment from <see cref="SegmentFeed"/>, in order.</summary>
internal interface IBatchTaker
{
    /// <summary>True when no more batches are needed.</summary>
    bool IsDone { get; }

    /// <summary>The bytes processed for the last batch, including decompressed bytes.</summary>
    int WorkBytes { get; }

    /// <summary>
    /// Called for each batch; <paramref name="isLast"/> is true for the last batch of the segment. Returns
    /// null to continue, or a failure that stops the reading.
    /// </summary>
    CleanFailure? Take(RecordBatch batch, bool isLast);
}
