using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of a call to a <see cref="TransactionalProducer"/>.</summary>
/// <param name="Status">How the call ended, which determines the caller's next step.</param>
/// <param name="Error">The cause of a failure. After a timeout, the error of the last attempt.</param>
public readonly record struct TransactionalResult(TransactionalStatus Status, ErrorCode Error)
{
    public bool IsOk => Status == TransactionalStatus.Ok;

    /// <summary>
    /// True if the call failed, but a request to commit the transaction may have taken effect. After any
    /// other failure, the transaction is not committed.
    /// </summary>
    public bool MayBeCommitted { get; init; }

    internal static TransactionalResult Ok => default;

    internal static TransactionalResult WrongState =>
        new(TransactionalStatus.WrongState, ErrorCode.InvalidTxnState);

    internal static TransactionalResult TimedOut =>
        new(TransactionalStatus.TimedOut, ErrorCode.RequestTimedOut);

    /// <summary>True if the producer cannot be used again.</summary>
    internal bool IsFinal => Status is TransactionalStatus.Fenced or TransactionalStatus.Fatal;
}

/// <summary>The ways in which a call to a <see cref="TransactionalProducer"/> can end.</summary>
public enum TransactionalStatus
{
    Ok,

    /// <summary>The transaction cannot be committed. Abort it, and then begin another.</summary>
    Abortable,

    /// <summary>
    /// A newer producer has the transactional id, or the coordinator has aborted a transaction that timed
    /// out. Close this producer.
    /// </summary>
    Fenced,

    /// <summary>The producer is closed, or cannot continue for another reason. Close it.</summary>
    Fatal,

    /// <summary>The timeout expired and the outcome is unknown. Repeat the call.</summary>
    TimedOut,

    /// <summary>The producer's state does not allow the call. Nothing has changed.</summary>
    WrongState,
}
