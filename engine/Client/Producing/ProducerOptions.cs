using Testbed.Compression;

namespace Testbed.Client;

/// <summary>
/// The settings of a producer. Times are in milliseconds. The defaults are those of Kafka's producer.
/// </summary>
public sealed record ProducerOptions
{
    public Acks Acks { get; init; } = Acks.All;

    /// <summary>
    /// enable.idempotence: records are stored once and in order despite retries (KIP-98). Requires acks=all.
    /// </summary>
    public bool IsIdempotent { get; init; } = true;

    /// <summary>
    /// A broker refuses a whole batch for one invalid record. If true, the batch is split until only that
    /// record fails.
    /// </summary>
    internal bool IsolatesInvalidRecords { get; init; }

    public CompressionCodec Codec { get; init; }

    /// <summary>The codec's level, or null for its default.</summary>
    public int? CompressionLevel { get; init; }

    /// <summary>linger.ms: how long a batch waits for more records.</summary>
    public long LingerMs { get; init; } = 5;

    /// <summary>batch.size: the size before compression at which a batch is full.</summary>
    public int BatchSizeBytes { get; init; } = 16 * 1024;

    /// <summary>The maximum size of the batches in one request. A larger batch is sent alone.</summary>
    public int RequestBytesMax { get; init; } = 1024 * 1024;

    /// <summary>The maximum size of a record; <see cref="RequestBytesMax"/> if null.</summary>
    public int? RecordBytesMax { get; init; }

    /// <summary>buffer.memory: new records are rejected while pending records take this many bytes.</summary>
    public long BufferBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>
    /// The maximum number of requests in flight per broker, and of batches in flight per partition.
    /// </summary>
    public int InFlightMax { get; init; } = 5;

    public long RequestTimeoutMs { get; init; } = 30_000;

    /// <summary>delivery.timeout.ms: the time limit from Send to the result, including retries.</summary>
    public long DeliveryTimeoutMs { get; init; } = 120_000;

    /// <summary>retries: how often a batch is sent again after a retriable error, at most.</summary>
    public int RetriesMax { get; init; } = int.MaxValue;

    public KeylessPartitions Keyless { get; init; }

    /// <summary>Set by <see cref="TransactionalProducer"/>; null for any other producer.</summary>
    internal string? TransactionalId { get; init; }
}

/// <summary>acks: selects when the broker responds to a Produce request. The numbers are Kafka's.</summary>
public enum Acks : short
{
    /// <summary>All in-sync replicas have the records.</summary>
    All = -1,

    /// <summary>The broker sends no response, so the outcome and the offsets are unknown.</summary>
    None = 0,

    /// <summary>The leader has the records.</summary>
    Leader = 1,
}

/// <summary>The partitioning strategy for records without a key.</summary>
public enum KeylessPartitions
{
    /// <summary>Fills a batch for one partition, then switches to a random partition (KIP-794).</summary>
    Sticky,

    /// <summary>Sends each record to the next partition in turn.</summary>
    RoundRobin,
}
