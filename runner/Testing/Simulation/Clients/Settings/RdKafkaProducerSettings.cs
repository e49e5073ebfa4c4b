using System;
using System.Linq;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Testing.Simulation.Threads;
using EngineAcks = Testbed.Client.Acks;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>A producer's settings with the defaults of librdkafka.</summary>
internal sealed class RdKafkaProducerSettings
{
    private const int IdempotentInFlightMax = 5;

    private readonly string _partitioner;

    public RdKafkaProducerSettings(RdKafkaSettings given)
    {
        Transactions = given.Text("transactional.id") is not { Length: > 0 } id
            ? null
            : new TransactionalOptions
        {
            TransactionalId = id,
            TransactionTimeoutMs = given.Number("transaction.timeout.ms", 60_000),
            ForcesOldProtocol = true,
        };
        var isIdempotent = given.Flag("enable.idempotence", Transactions is not null);
        var timeoutMs = given.Number("message.timeout.ms", Transactions?.TransactionTimeoutMs ?? 300_000);
        Sending = new ProducerOptions
        {
            IsIdempotent = isIdempotent,
            Acks = given.Text("acks") switch
            {
                "0" => EngineAcks.None,
                "1" => EngineAcks.Leader,
                _ => EngineAcks.All,
            },
            Codec = Enum.Parse<CompressionCodec>(given.Text("compression.type") ?? "none", ignoreCase: true),
            LingerMs = Math.Min(given.Number("linger.ms", 5), timeoutMs == 0 ? int.MaxValue : timeoutMs - 1),
            BatchSizeBytes = given.Number("batch.num.messages", 10_000) == 1
                ? 1
                : given.Number("batch.size", 1_000_000),
            RequestBytesMax = given.Number("message.max.bytes", 1_000_000),
            BufferBytesMax = long.MaxValue,
            InFlightMax = given.Number("max.in.flight", isIdempotent ? IdempotentInFlightMax : 1_000_000),
            RequestTimeoutMs = given.Number("request.timeout.ms", 30_000),
            DeliveryTimeoutMs = timeoutMs == 0 ? Timeouts.ForeverMs : timeoutMs,
            RetriesMax = given.Number("message.send.max.retries", int.MaxValue),
        };
        QueueLengthMax = given.Number("queue.buffering.max.messages", 100_000) is > 0 and var max
            ? max
            : int.MaxValue;
        QueueBytesMax = given.Number("queue.buffering.max.kbytes", 1_048_576) * 1_024L;
        _partitioner = given.Word("partitioner") ?? "consistent_random";
        StickyMs = given.Number("sticky.partitioning.linger.ms", 2 * (int)Sending.LingerMs);
        IsSticky = StickyMs > 0
            && PartitionOf(null, 1) is null;
        HasReports = given.Flag("dotnet.producer.enable.delivery.reports", true);
        PollsInBackground = given.Flag("dotnet.producer.enable.background.poll", true);
        Reports = given.Fields(
            "dotnet.producer.delivery.report.fields", "key", "value", "timestamp", "headers", "status");
        if (given.Text("delivery.report.only.error") is not null)
        {
            throw new ArgumentException("Confluent.Kafka refuses delivery.report.only.error.", nameof(given));
        }
        if (Conflict(given) is { } conflict)
        {
            throw new InvalidOperationException(conflict);
        }
    }

    public ProducerOptions Sending { get; }

    /// <summary>Whether a gap in the sequence numbers is fatal. A transaction would only abort.</summary>
    public bool MayLoseSequence => Sending.IsIdempotent && Transactions is null;

    /// <summary>Null for a producer without a transactional id.</summary>
    public TransactionalOptions? Transactions { get; }

    public int QueueLengthMax { get; }

    /// <summary>True if records without a key bypass a custom partitioner.</summary>
    public bool IsSticky { get; }

    /// <summary>How long records without a key go to the same partition.</summary>
    public long StickyMs { get; }

    public long QueueBytesMax { get; }

    public bool PollsInBackground { get; }

    public bool HasReports { get; }

    /// <summary>Returns whether delivery reports contain a field, such as "key" or "status".</summary>
    public Predicate<string> Reports { get; }

    /// <summary>Returns the partition that librdkafka chooses for a key; null for a random one.</summary>
    public int? PartitionOf(byte[]? key, int count) => (_partitioner, key) switch
    {
        ("random", _) or ("consistent_random", null or []) or ("murmur2_random" or "fnv1a_random", null) =>
            null,
        ("murmur2" or "murmur2_random", _) => (Murmur2.Hash(key) & int.MaxValue) % count,
        ("fnv1a" or "fnv1a_random", _) => (int)(Math.Abs((long)Fnv1a(key)) % count),
        _ => (int)(System.IO.Hashing.Crc32.HashToUInt32(key.AsSpan()) % count),
    };

    private static int Fnv1a(byte[]? key) =>
        (key ?? []).Aggregate(
            unchecked((int)0x811c9dc5), static (hash, next) => unchecked((hash ^ next) * 0x01000193));

    private string? Conflict(RdKafkaSettings given) => Sending switch
    {
        { IsIdempotent: false } when given.Flag("enable.gapless.guarantee", false) =>
            "`enable.gapless.guarantee` requires `enable.idempotence`",
        { IsIdempotent: true } when given.Number("queue.buffering.backpressure.threshold", 1) > 1 =>
            "`queue.buffering.backpressure.threshold` must be 1 when `enable.idempotence` is true",
        _ when given.Number("socket.timeout.ms", 0) - 100 > Transactions?.TransactionTimeoutMs =>
            "`socket.timeout.ms` must be set <= `transaction.timeout.ms` + 100",
        { IsIdempotent: false } when Transactions is not null =>
            "`transactional.id` requires `enable.idempotence=true`",
        { IsIdempotent: true, Acks: not EngineAcks.All } =>
            "`acks` must be set to `all` when `enable.idempotence` is true",
        { IsIdempotent: true, InFlightMax: > IdempotentInFlightMax } =>
            "`max.in.flight` must be set <= 5 when `enable.idempotence` is true",
        { IsIdempotent: true, RetriesMax: 0 } =>
            "`retries` must be set >= 1 when `enable.idempotence` is true",
        _ when given.Number("message.timeout.ms", 0) is > 0 and var ms
            && ms <= given.Number("linger.ms", 0) =>
            "`message.timeout.ms` must be greater than `linger.ms`",
        _ when given.Number("message.timeout.ms", 0) > Transactions?.TransactionTimeoutMs =>
            "`message.timeout.ms` must be set <= `transaction.timeout.ms`",
        _ => null,
    };
}
