namespace Testbed.Sim.Plans;

/// <summary>
/// A client that writes values and tombstones for its own keys to a compacted topic with one partition.
/// </summary>
public sealed record KeyedProducerPlan : ProducerPlan
{
    /// <summary>Every N records, the producer stops writing one key and starts a new key; 0: never.</summary>
    public int RecordsPerKey { get; init; }
}
