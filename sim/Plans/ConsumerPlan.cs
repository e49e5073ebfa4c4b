namespace Testbed.Sim.Plans;

/// <summary>A client that keeps consuming all partitions of a topic, starting at the beginning.</summary>
public sealed record ConsumerPlan : ClientPlan
{
    public int PartitionBytesMax { get; init; } = 1024 * 1024;

    public int FetchWaitMs { get; init; } = 200;

    /// <summary>True for isolation.level=read_committed.</summary>
    public bool ReadsCommitted { get; init; }

    /// <summary>
    /// The client.rack, or null. The consumer fetches from a replica in its rack if there is one.
    /// </summary>
    public string? Rack { get; init; }

    /// <summary>
    /// After a poll, the consumer requests the latest offset with a chance of 1 in N; 0: never.
    /// </summary>
    public int AsksForEndOneIn { get; init; }

    /// <summary>After a poll, the consumer seeks back at random with a chance of 1 in N; 0: never.</summary>
    public int GoesBackOneIn { get; init; }
}
