using Testbed.Compression;
using Testbed.Foundation;

namespace Testbed.Wire.Records;

/// <summary>
/// The settings of a topic that decide what a producer may append to it.
/// A property that mirrors a Kafka setting has Kafka's default.
/// </summary>
internal sealed record ProduceRules
{
    public static ProduceRules Default { get; } = new();

    /// <summary>max.message.bytes: the maximum size of a stored batch.</summary>
    public int MaxMessageBytes { get; init; } = 1_048_588;

    /// <summary>message.timestamp.type</summary>
    public TimestampType TimestampType { get; init; }

    /// <summary>message.timestamp.before.max.ms: how far a create time may be in the past.</summary>
    public long TimestampBeforeMaxMs { get; init; } = long.MaxValue;

    /// <summary>message.timestamp.after.max.ms: how far a create time may be in the future.</summary>
    public long TimestampAfterMaxMs { get; init; } = 3_600_000;

    /// <summary>Whether cleanup.policy includes "compact", which requires a key in every record.</summary>
    public bool IsCompacted { get; init; }

    /// <summary>compression.type. Null means "producer", so batches keep their codec.</summary>
    public CompressionCodec? Codec { get; init; }

    /// <summary>The compression level for <see cref="Codec"/>, or null for its default.</summary>
    public int? CompressionLevel { get; init; }

    /// <summary>The maximum decompressed size of a batch.</summary>
    public int UncompressedMaxBytes { get; init; } = Limits.StreamedMaxBytes;

    /// <summary>
    /// The maximum decompressed bytes kept in memory. Larger batches are validated with streaming
    /// decompression.
    /// </summary>
    public int UnpackedAtOnceMaxBytes { get; init; } = Limits.UncompressedMaxBytes;

    /// <summary>The offsets within the batch that have no record. Only a restore may leave any.</summary>
    public int SkippedOffsets { get; init; }
}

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
