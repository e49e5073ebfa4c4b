using System.Text.Json.Serialization;
using Testbed.Client;
using Testbed.Compression;

namespace Testbed.Sim.Plans;

/// <summary>
/// An idempotent producer that sends uniquely identifiable records to random partitions of a topic.
/// </summary>
public record ProducerPlan : ClientPlan
{
    /// <summary>Longest pause between two records.</summary>
    public long PauseMsMax { get; init; } = 40;

    /// <summary>
    /// The size of occasional bursts, in which records are sent 1 ms apart; 0 for no bursts.
    /// </summary>
    public int BurstRecords { get; init; }

    public int ValueBytesMax { get; init; } = 1_000;

    [JsonConverter(typeof(KebabCase<CompressionCodec>))]
    public CompressionCodec Codec { get; init; }

    public long LingerMs { get; init; } = 5;

    /// <summary>
    /// The limit of requests in flight, from 1 to 5 (Kafka's limit for idempotent producers).
    /// </summary>
    public int InFlightMax { get; init; } = 5;

    internal ProducerOptions Options() => new()
    {
        Codec = Codec,
        LingerMs = LingerMs,
        InFlightMax = InFlightMax,
        RequestTimeoutMs = 5_000,
        DeliveryTimeoutMs = 60_000,
    };
}
