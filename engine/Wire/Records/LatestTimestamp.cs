namespace Testbed.Wire.Records;

/// <summary>
/// Tracks the largest timestamp in a batch and the first record that has it. Starts at -1 (no timestamp) and
/// ignores lower values, as Kafka does.
/// </summary>
internal struct LatestTimestamp
{
    public LatestTimestamp()
    {
        TimestampMs = RecordBatch.NoTimestamp;
        OffsetDelta = -1;
    }

    public long TimestampMs { get; private set; }

    public int OffsetDelta { get; private set; }

    public void See(long timestampMs, int offsetDelta)
    {
        if (timestampMs > TimestampMs)
        {
            TimestampMs = timestampMs;
            OffsetDelta = offsetDelta;
        }
    }
}
