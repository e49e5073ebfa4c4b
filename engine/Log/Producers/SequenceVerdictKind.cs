namespace Testbed.Log;

/// <summary>The outcome of checking a batch's producer epoch and sequence numbers.</summary>
public enum SequenceVerdictKind
{
    /// <summary>The batch has the next sequence, or there is no producer state to check against.</summary>
    Append,

    /// <summary>The batch is already in the log. Respond with success and its original offset.</summary>
    Duplicate,

    /// <summary>The batch does not have the next sequence (OUT_OF_ORDER_SEQUENCE_NUMBER).</summary>
    OutOfOrder,

    /// <summary>The partition has seen a newer epoch of this producer (INVALID_PRODUCER_EPOCH).</summary>
    StaleEpoch,
}
