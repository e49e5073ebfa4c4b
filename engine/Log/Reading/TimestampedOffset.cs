using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The offset, timestamp and leader epoch of a record found by a timestamp search.</summary>
public readonly record struct TimestampedOffset(Offset Offset, long TimestampMs, LeaderEpoch Epoch);
