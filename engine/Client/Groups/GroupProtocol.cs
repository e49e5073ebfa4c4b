namespace Testbed.Client;

/// <summary>group.protocol: the rebalance protocol of a group.</summary>
public enum GroupProtocol
{
    /// <summary>All members rejoin for a rebalance, and one of them computes the assignment.</summary>
    Classic,

    /// <summary>
    /// The coordinator computes the assignment, without a group-wide barrier (KIP-848; Kafka 4.0).
    /// </summary>
    Consumer,
}
