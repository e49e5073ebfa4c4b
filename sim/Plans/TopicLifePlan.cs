namespace Testbed.Sim.Plans;

/// <summary>
/// A client that repeatedly creates its own topic, produces to it while adding partitions, reads it back and
/// deletes it.
/// </summary>
public sealed record TopicLifePlan : ProducerPlan
{
    /// <summary>The most records produced between creating and deleting the topic.</summary>
    public int RecordsMax { get; init; } = 100;

    /// <summary>
    /// The initial partition count. While the client produces, the topic grows to the count in its own plan.
    /// </summary>
    public int PartitionsAtFirst { get; init; } = 1;
}
