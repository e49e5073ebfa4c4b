using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The sequences, offsets and timestamp of a recent batch, kept to detect duplicates.</summary>
public readonly record struct RecentBatch(
    int FirstSequence, int LastSequence, Offset BaseOffset, Offset EndOffset, long TimestampMs);
