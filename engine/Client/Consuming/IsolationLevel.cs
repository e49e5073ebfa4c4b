namespace Testbed.Client;

/// <summary>isolation.level: selects the records that a consumer sees. The numbers are Kafka's.</summary>
public enum IsolationLevel
{
    ReadUncommitted = 0,

    /// <summary>Reads only up to the first open transaction, and skips aborted transactions.</summary>
    ReadCommitted = 1,
}
