namespace Testbed.Wire.Records;

/// <summary>
/// Whether the producer or the broker sets the timestamps (message.timestamp.type, KIP-32).
/// </summary>
public enum TimestampType
{
    CreateTime = 0,
    LogAppendTime = 1,
}
