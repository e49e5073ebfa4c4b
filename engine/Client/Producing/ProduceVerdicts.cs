using Testbed.Wire;

namespace Testbed.Client;

/// <summary>Classifies the error codes of Produce responses.</summary>
internal static class ProduceVerdicts
{
    public static ProduceVerdict Of(ErrorCode error, bool isIdempotent, bool canSplit) => error switch
    {
        ErrorCode.None or ErrorCode.DuplicateSequenceNumber => ProduceVerdict.Stored,
        ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId when isIdempotent
            => ProduceVerdict.OutOfSequence,
        ErrorCode.InvalidProducerEpoch or ErrorCode.ProducerFenced when isIdempotent => ProduceVerdict.Fenced,
        ErrorCode.MessageTooLarge when canSplit => ProduceVerdict.Split,
        _ when error.IsRetriable() => ProduceVerdict.Retry,
        _ => ProduceVerdict.Refused,
    };

    /// <summary>
    /// True if the records may be stored despite the error. For example, a broker that loses leadership or
    /// its disk returns the same error before and after the append.
    /// </summary>
    public static bool MayBeStored(ErrorCode error) => error is ErrorCode.RequestTimedOut
        or ErrorCode.NotEnoughReplicasAfterAppend
        or ErrorCode.NotLeaderOrFollower
        or ErrorCode.KafkaStorageError
        or ErrorCode.NetworkException
        or ErrorCode.UnknownServerError;

    /// <summary>
    /// True if the broker rejected the batch for its content, so that a delayed earlier attempt to send the
    /// same batch is rejected too.
    /// </summary>
    public static bool IsAboutRecords(ErrorCode error) => error is ErrorCode.InvalidRecord
        or ErrorCode.InvalidTimestamp
        or ErrorCode.MessageTooLarge
        or ErrorCode.RecordListTooLarge
        or ErrorCode.UnsupportedForMessageFormat
        or ErrorCode.UnsupportedCompressionType;

    /// <summary>True if the error may be caused by stale metadata.</summary>
    public static bool IsAboutMetadata(ErrorCode error) => error is ErrorCode.NotLeaderOrFollower
        or ErrorCode.UnknownTopicOrPartition
        or ErrorCode.UnknownTopicId
        or ErrorCode.InconsistentTopicId
        or ErrorCode.LeaderNotAvailable
        or ErrorCode.ReplicaNotAvailable
        or ErrorCode.KafkaStorageError
        or ErrorCode.ListenerNotFound
        or ErrorCode.FencedLeaderEpoch
        or ErrorCode.UnknownLeaderEpoch
        or ErrorCode.NetworkException
        or ErrorCode.RequestTimedOut;
}

/// <summary>The meaning of a Produce error code for a batch.</summary>
internal enum ProduceVerdict
{
    Stored,

    /// <summary>Retry the batch after a backoff.</summary>
    Retry,

    /// <summary>The batch is too large. Split it and send the halves.</summary>
    Split,

    /// <summary>The broker expected another sequence number.</summary>
    OutOfSequence,

    /// <summary>The producer id and epoch are no longer valid.</summary>
    Fenced,

    /// <summary>The error is not retriable.</summary>
    Refused,
}
