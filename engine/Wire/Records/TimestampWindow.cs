namespace Testbed.Wire.Records;

/// <summary>The inclusive range of create times that a topic currently accepts.</summary>
internal readonly record struct TimestampWindow(long EarliestMs, long LatestMs)
{
    /// <summary>Computes the range, saturating on overflow. The settings must not be negative.</summary>
    public static TimestampWindow Of(ProduceRules rules, long nowMs)
    {
        var beforeMs = rules.TimestampBeforeMaxMs;
        var afterMs = rules.TimestampAfterMaxMs;
        return new TimestampWindow(
            nowMs < long.MinValue + beforeMs ? long.MinValue : nowMs - beforeMs,
            nowMs > long.MaxValue - afterMs ? long.MaxValue : nowMs + afterMs);
    }

    public bool Contains(long timestampMs) => timestampMs >= EarliestMs && timestampMs <= LatestMs;
}
