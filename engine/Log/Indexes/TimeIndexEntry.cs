using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// One entry of a time index: the largest timestamp in the segment when the entry was added, and the last
/// offset of the batch with that timestamp.
/// </summary>
public readonly record struct TimeIndexEntry(long MaxTimestampMs, Offset Offset);
