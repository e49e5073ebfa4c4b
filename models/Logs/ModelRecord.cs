using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>The result of an offset lookup by timestamp.</summary>
public sealed record ModelRecord(Offset Offset, long TimestampMs, LeaderEpoch Epoch);
