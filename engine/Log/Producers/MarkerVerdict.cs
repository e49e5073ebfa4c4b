namespace Testbed.Log;

/// <summary>The result of checking a transaction marker's producer epoch and coordinator epoch.</summary>
public enum MarkerVerdict
{
    Append,

    /// <summary>The partition has seen a newer producer epoch (INVALID_PRODUCER_EPOCH).</summary>
    StaleProducerEpoch,

    /// <summary>The partition has seen a newer coordinator epoch (TRANSACTION_COORDINATOR_FENCED).</summary>
    CoordinatorFenced,
}
