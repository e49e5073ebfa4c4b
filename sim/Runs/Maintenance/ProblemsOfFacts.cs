using System;
using System.Linq;
using Testbed.Maintenance.Health;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Sim.Clusters;

namespace Testbed.Sim.Runs;

/// <summary>
/// Derives the problems of partitions from the newest metadata of a quiet cluster. A health check must report
/// each kind for as many partitions as have it, and no other kind.
/// </summary>
internal sealed class ProblemsOfFacts(MaintenanceStage stage, Cluster cluster)
{
    public string? Mistake(HealthCheck check)
    {
        if (check.Problems.Exists(static it => it.IsUnknown))
        {
            return null;    // the caller judges that
        }
        if (stage.HasReportedLoss && !check.Problems.Exists(static it => it.Kind == NodeTrouble.PossibleLoss))
        {
            return "health does not name a possible loss";
        }
        return Mistake(check, ClusterProblem.Unavailable, static (_, it) => it.Leader.Value < 0)
            ?? Mistake(check, ClusterProblem.UnderReplicated, static (_, it) => IsShort(it))
            ?? Mistake(check, ClusterProblem.UnderMinIsr, IsBelowMinimum);
    }

    private static bool IsShort(PartitionImage partition) =>
        partition.Isr.Count < partition.Replicas.Except(partition.AddingReplicas).Count();

    /// <summary>A partition whose replicas are all in sync takes writes with any minimum.</summary>
    private bool IsBelowMinimum(TopicImage topic, PartitionImage partition) =>
        partition.Isr.Count < int.Min(stage.Stops.MinIsrOf(topic), partition.Replicas.Count);

    private string? Mistake(HealthCheck check, string kind, Func<TopicImage, PartitionImage, bool> has)
    {
        var count = cluster.NewestMetadata.Topics.Sum(topic => topic.Partitions.Count(it => has(topic, it)));
        var told = check.Problems.Find(it => it.Kind == kind)?.Words ?? "0 of them";
        return told.StartsWith($"{count} ", StringComparison.Ordinal)
            ? null
            : $"the cluster has {count} {kind}, but health names {told}";
    }
}
