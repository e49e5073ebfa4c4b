using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The outcome of the acknowledgements that one request carried for one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Ranges">The acknowledgements, in offset order.</param>
/// <param name="Error">None if the broker has stored them. Otherwise the records may come again.</param>
public sealed record AcknowledgeResult(
    TopicPartition Partition, IReadOnlyList<AcknowledgedSpan> Ranges, ErrorCode Error)
{
    /// <summary>True if the acknowledgements may have taken effect despite the error.</summary>
    public bool MayBeStored => Error is not (ErrorCode.None or ErrorCode.InvalidRecordState
        or ErrorCode.ShareSessionNotFound or ErrorCode.InvalidShareSessionEpoch
        or ErrorCode.GroupAuthorizationFailed or ErrorCode.TopicAuthorizationFailed
        or ErrorCode.UnsupportedVersion);

    internal Uuid TopicId { get; init; }
}

/// <summary>Consecutive offsets with the same acknowledgement. Both ends are inclusive.</summary>
public readonly record struct AcknowledgedSpan(Offset First, Offset Last, AcknowledgeType Type);

/// <summary>A share group member acknowledges a record with one of these. The numbers are Kafka's.</summary>
public enum AcknowledgeType
{
    /// <summary>The offset has no record. Only the consumer itself sends this.</summary>
    Gap = 0,

    /// <summary>The record is processed.</summary>
    Accept = 1,

    /// <summary>The record is delivered again, unless it has reached the group's delivery limit.</summary>
    Release = 2,

    /// <summary>The record cannot be processed, and is not delivered again.</summary>
    Reject = 3,

    /// <summary>The lock starts anew. The record still needs another acknowledgement (Kafka 4.2).</summary>
    Renew = 4,
}
