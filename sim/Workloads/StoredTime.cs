namespace Testbed.Sim.Workloads;

/// <summary>A record's offset and its timestamp in milliseconds since 1970.</summary>
internal readonly record struct StoredTime(long Offset, long TimestampMs);
