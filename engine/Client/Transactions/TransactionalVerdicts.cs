using Testbed.Wire;

namespace Testbed.Client;

/// <summary>Classifies the errors that a transactional producer receives.</summary>
internal static class TransactionalVerdicts
{
    /// <summary>
    /// Classifies the final error of a record or an offset. A partition answers INVALID_PRODUCER_EPOCH to a
    /// fenced producer, but also after a transaction timeout. The abort reveals which case applies.
    /// </summary>
    public static TransactionalResult OfWrite(ErrorCode error) => new(
        error switch
        {
            ErrorCode.ProducerFenced => TransactionalStatus.Fenced,
            ErrorCode.TransactionalIdAuthorizationFailed
                or ErrorCode.ClusterAuthorizationFailed
                or ErrorCode.InvalidProducerIdMapping
                or ErrorCode.UnsupportedVersion => TransactionalStatus.Fatal,
            _ => TransactionalStatus.Abortable,
        },
        error);

    /// <summary>Classifies the last error of AddPartitionsToTxn or AddOffsetsToTxn.</summary>
    public static TransactionalResult OfAdd(ErrorCode error) =>
        OfControl(error) is { Status: not TransactionalStatus.Fatal } result ? result : OfWrite(error);

    /// <summary>Classifies the last error of TxnOffsetCommit.</summary>
    public static TransactionalResult OfOffsets(ErrorCode error) =>
        error == ErrorCode.None || error.IsRetriable() ? OfControl(error) : OfWrite(error);

    /// <summary>
    /// Classifies the last error of a commit. Kafka 4.3 responds with INVALID_TXN_STATE if a transaction of
    /// version 2 has timed out. The producer can then continue after its own abort.
    /// </summary>
    public static TransactionalResult OfCommit(ErrorCode error) =>
        error is ErrorCode.TransactionAbortable or ErrorCode.InvalidTxnState
            ? new(TransactionalStatus.Abortable, error)
            : OfControl(error);

    /// <summary>
    /// Classifies the last error of a request whose failure no abort can repair, such as InitProducerId.
    /// </summary>
    public static TransactionalResult OfControl(ErrorCode error) => new(
        error switch
        {
            ErrorCode.None => TransactionalStatus.Ok,
            ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch => TransactionalStatus.Fenced,
            _ when error.IsRetriable() => TransactionalStatus.TimedOut,
            _ => TransactionalStatus.Fatal,
        },
        error);
}
