namespace Testbed.Foundation;

/// <summary>Identifies a timer of a shard. The default value means no timer.</summary>
public readonly record struct TimerId(int Slot, int Version);
