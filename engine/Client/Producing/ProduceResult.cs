using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of producing one record.</summary>
public readonly record struct ProduceResult(ProduceStatus Status, TopicPartition Partition)
{
    /// <summary>
    /// The record's offset. None with acks=0, after a failure, and if the broker recognized a retry as a
    /// duplicate without reporting its offset (DUPLICATE_SEQUENCE_NUMBER).
    /// </summary>
    public Offset Offset { get; init; } = Offset.None;

    /// <summary>The error that caused the failure, or None.</summary>
    public ErrorCode Error { get; init; }

    /// <summary>The broker's error message, if any.</summary>
    public string? Message { get; init; }

    /// <summary>True if an attempt may have stored the record despite the failure.</summary>
    public bool MayBeStored { get; init; }

    /// <summary>The producer id and epoch of the batch when it completed; None without idempotence.</summary>
    public ProducerIdentity Identity { get; init; } = ProducerIdentity.None;

    public int Sequence { get; init; } = -1;

    /// <summary>The broker's append time if the topic uses LogAppendTime, otherwise -1.</summary>
    public long LogAppendTimeMs { get; init; } = -1;

    public bool IsStored => Status == ProduceStatus.Stored;
}

/// <summary>The ways in which producing a record can end.</summary>
public enum ProduceStatus
{
    /// <summary>The broker acknowledged the record. With acks=0, the record was sent.</summary>
    Stored,

    /// <summary>The record failed with an error that is not retried.</summary>
    Refused,

    /// <summary>The delivery timeout expired. The error is that of the last attempt.</summary>
    TimedOut,

    /// <summary>The producer's buffer was full. Nothing was sent.</summary>
    NoRoom,

    /// <summary>
    /// The producer was closed, or its transaction failed or was aborted, before the record was acknowledged.
    /// </summary>
    Closed,
}
