using System.Collections.Generic;
using System.Linq;
using Testbed.Client;

namespace Testbed.Runner;

/// <summary>A topic with the settings and partitions selected for printing.</summary>
/// <param name="Topic">The full description of the topic.</param>
/// <param name="Overrides">The non-default settings, in the order that the broker returned.</param>
/// <param name="Partitions">The partitions that pass the filter, in order.</param>
public sealed record ShownTopic(
    TopicDescription Topic,
    IReadOnlyList<ConfigEntry> Overrides,
    IReadOnlyList<PartitionDescription> Partitions)
{
    /// <summary>The replication factor of the first partition; 0 if there are no partitions.</summary>
    public int ReplicationFactor => Topic.Partitions.Count == 0 ? 0 : FactorOf(Topic.Partitions[0]);

    /// <summary>Counts the replicas, except those that a running reassignment is adding.</summary>
    public static int FactorOf(PartitionDescription partition) =>
        partition.Replicas.Except(partition.Adding).Count();
}
