using System;

namespace Testbed.Client;

/// <summary>
/// The settings of a <see cref="ShareConsumer"/>, with the defaults of Kafka's. The start position, the
/// isolation level and the lock duration are configs of the group.
/// </summary>
public sealed record ShareOptions
{
    /// <summary>group.id: must not be empty.</summary>
    public required string GroupId { get; init; }

    /// <summary>
    /// share.acknowledgement.mode. If false, the next poll or commit accepts each returned record that the
    /// caller has not acknowledged. If true, only the caller acknowledges records.
    /// </summary>
    public bool IsExplicit { get; init; }

    /// <summary>
    /// max.poll.records: the records to acquire with one fetch; at least 1. The broker may add the rest of a
    /// batch, unless <see cref="IsRecordLimitStrict"/> is set.
    /// </summary>
    public int PollRecordsMax { get; init; } = 500;

    /// <summary>Returns how many more records the caller wants; null for no limit.</summary>
    internal Func<long?>? RecordsLeft { get; init; }

    /// <summary>share.acquire.mode=record_limit (KIP-1206; Kafka 4.2).</summary>
    public bool IsRecordLimitStrict { get; init; }

    /// <summary>max.poll.interval.ms: a member that does not poll for this long leaves the group.</summary>
    public int PollIntervalMaxMs { get; init; } = 300_000;

    /// <summary>fetch.min.bytes: the broker delays its response until it has this many bytes.</summary>
    public int FetchBytesMin { get; init; } = 1;

    /// <summary>fetch.max.bytes: the size limit of a response. A single batch may exceed it.</summary>
    public int FetchBytesMax { get; init; } = 50 * 1024 * 1024;

    /// <summary>fetch.max.wait.ms: how long the broker waits for <see cref="FetchBytesMin"/>.</summary>
    public int FetchWaitMs { get; init; } = 500;

    /// <summary>client.rack, which the coordinator shows; null for none.</summary>
    public string? Rack { get; init; }

    public long RequestTimeoutMs { get; init; } = 30_000;

    /// <summary>
    /// Receives the outcome of every acknowledgement. It must not throw or call the consumer.
    /// </summary>
    public Action<AcknowledgeResult>? OnAcknowledged { get; init; }
}
