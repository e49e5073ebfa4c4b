namespace Testbed.Client;

/// <summary>The partitioning strategy for records without a key.</summary>
public enum KeylessPartitions
{
    /// <summary>Fills a batch for one partition, then switches to a random partition (KIP-794).</summary>
    Sticky,

    /// <summary>Sends each record to the next partition in turn.</summary>
    RoundRobin,
}
