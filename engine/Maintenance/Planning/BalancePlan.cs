using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Planning;

/// <summary>The result of planning.</summary>
/// <param name="Brokers">The brokers, sorted by id.</param>
/// <param name="Before">All partitions, sorted by name.</param>
/// <param name="After">The same partitions after the moves.</param>
/// <param name="Warnings">The things that the plan leaves undone.</param>
internal sealed record BalancePlan(
    IReadOnlyList<BrokerLayout> Brokers,
    IReadOnlyList<PartitionLayout> Before,
    IReadOnlyList<PartitionLayout> After,
    IReadOnlyList<string> Warnings)
{
    /// <summary>The replicas that are copied, to another broker or to another directory.</summary>
    public IEnumerable<ReplicaLayout> Moves =>
        Before.Zip(After).SelectMany(static one => one.Second.Replicas.Except(one.First.Replicas));

    public IEnumerable<(PartitionLayout First, PartitionLayout Second)> Changes =>
        Before.Zip(After).Where(static one => !one.First.Replicas.SequenceEqual(one.Second.Replicas));
}
