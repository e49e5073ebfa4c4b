namespace Testbed.Wire.Records;

/// <summary>A rejected record: its index in the batch and a message for the producer (KIP-467).</summary>
public readonly record struct RecordError(int BatchIndex, string Message);
