using System;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>The fetch settings of a consumer. The defaults are those of Kafka's consumer.</summary>
public sealed record ConsumerOptions
{
    public IsolationLevel Isolation { get; init; }

    /// <summary>fetch.min.bytes: the broker delays its response until it has this many bytes.</summary>
    public int FetchBytesMin { get; init; } = 1;

    /// <summary>fetch.max.wait.ms: how long the broker waits for <see cref="FetchBytesMin"/>.</summary>
    public int FetchWaitMs { get; init; } = 500;

    /// <summary>
    /// fetch.max.bytes: the size limit of a response. <see cref="PartitionBytesMax"/> is the limit per
    /// partition. A single batch may exceed both.
    /// </summary>
    public int FetchBytesMax { get; init; } = 50 * 1024 * 1024;

    public int PartitionBytesMax { get; init; } = 1024 * 1024;

    /// <summary>max.poll.records: the most records that one poll returns; at least 1.</summary>
    public int PollRecordsMax { get; init; } = 500;

    /// <summary>
    /// client.rack: brokers may then name a replica in this rack to read from (KIP-392); null for none.
    /// </summary>
    public string? Rack { get; init; }

    /// <summary>
    /// If true, a poll returns OFFSET_OUT_OF_RANGE when consumed records have been truncated, for example
    /// after an unclean election. If false, the consumer continues at the truncation offset.
    /// </summary>
    public bool StopsWhereTruncated { get; init; }

    /// <summary>True to report a fetch's CORRUPT_MESSAGE, as Kafka's consumer does, not retry it.</summary>
    internal bool StopsAtDamage { get; init; }

    public long RequestTimeoutMs { get; init; } = 30_000;

    /// <summary>Sees each partition of a successful fetch. The data is null if it has not changed.</summary>
    internal Action<RequestedPartition, FetchResponsePartitionData?>? OnFetched { get; init; }
}

/// <summary>isolation.level: selects the records that a consumer sees. The numbers are Kafka's.</summary>
public enum IsolationLevel
{
    ReadUncommitted = 0,

    /// <summary>Reads only up to the first open transaction, and skips aborted transactions.</summary>
    ReadCommitted = 1,
}
