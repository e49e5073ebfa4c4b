using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Client;

/// <summary>
/// The result of a poll: records of one partition, a partition or group error, or nothing after a timeout.
/// </summary>
/// <param name="Partition">The partition; null after a timeout and for group errors.</param>
/// <param name="Error">
/// The error, usually OFFSET_OUT_OF_RANGE. A failed partition is not fetched again until the caller seeks.
/// </param>
/// <param name="Records">
/// The records in offset order. Empty after an error, and if the poll only skipped control records.
/// </param>
/// <param name="Next">The offset to be read next.</param>
/// <param name="ReadableEnd">
/// The high watermark from the same Fetch response, or the last stable offset with read_committed.
/// </param>
public readonly record struct ConsumerPoll(
    TopicPartition? Partition,
    ErrorCode Error,
    IReadOnlyList<ConsumedRecord> Records,
    Offset Next,
    Offset ReadableEnd)
{
    public static ConsumerPoll Nothing => new(null, ErrorCode.None, [], Offset.None, Offset.None);

    public bool IsNothing => Partition is null && Error == ErrorCode.None;

    internal static ConsumerPoll Failed(ErrorCode error) => Nothing with { Error = error };
}

/// <summary>A record returned by a poll. Its bytes are not pooled, so callers may keep them.</summary>
public readonly record struct ConsumedRecord(
    Offset Offset,
    long TimestampMs,
    TimestampType TimestampType,
    ReadOnlyMemory<byte>? Key,
    ReadOnlyMemory<byte>? Value,
    IReadOnlyList<ConsumedHeader> Headers)
{
    /// <summary>The delivery count in a share group; otherwise 0.</summary>
    internal short DeliveryCount { get; init; }
}

/// <summary>A header of a consumed record.</summary>
public readonly record struct ConsumedHeader(string Key, ReadOnlyMemory<byte>? Value);
