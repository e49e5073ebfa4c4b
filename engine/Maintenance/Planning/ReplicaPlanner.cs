using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Planning;

/// <summary>
/// Plans the moves of `reassign-partitions` and `maintain` within the free space, the racks and the cordons.
/// It does no I/O, and the order of its input has no effect.
/// </summary>
internal static class ReplicaPlanner
{
    /// <summary>A partition is light if this many of its size fit into a partition of mean size.</summary>
    private const int LightRatio = 100;

    /// <summary>Throws a <see cref="MaintenanceException"/> if a drain is impossible.</summary>
    public static BalancePlan Plan(ClusterLayout layout, BalanceGoal goal)
    {
        var brokers = layout.Brokers.OrderBy(static one => one.Id).Select(one => new DraftBroker(one, goal))
            .ToList();
        DrainPlanner.Check(goal.Drains, brokers);
        var byId = brokers.ToDictionary(static one => one.Id);
        var partitions = layout.Partitions.OrderBy(static one => one.Name)
            .Select(one => new DraftPartition(one, byId)).ToList();

        // Among equal sizes the topics take turns, so that one broker does not get a whole topic.
        var chosen = partitions.Where(one => goal.Topics?.Contains(one.Layout.Name.Topic) != false)
            .OrderByDescending(static one => one.SizeBytes).ThenBy(static one => one.Layout.Name.Partition)
            .ToList();
        var lightBytesMax = chosen.Sum(static one => one.SizeBytes) / Math.Max(1, chosen.Count) / LightRatio;
        chosen.ForEach(one => one.IsLight = goal.IsByCount || one.SizeBytes <= lightBytesMax);

        var members = brokers.FindAll(static one => one.IsMember);
        DrainPlanner.Drain(chosen, members);
        if (goal.IsByCount)
        {
            new CountLeveler(chosen, members).Level();
        }
        else if (goal.Drains.Count == 0)
        {
            new ByteLeveler(chosen, members).Level(goal.TolerancePercent);
        }
        Invariant.Assert(chosen.TrueForAll(static one => !one.Replicas.Any(it => it.Broker.IsDrained)));
        var after = partitions.ConvertAll(static one => one.Result());
        var open = Enumerable.Range(0, after.Count).Where(index => partitions[index].HasNewBroker
            || (goal.IsByCount && partitions[index] is { IsLight: true, CanComplete: true }));
        LeaderSpreader.Spread(after, [.. open], goal.IsByCount);
        return new(
            brokers.ConvertAll(static one => one.Layout),
            partitions.ConvertAll(static one => one.Layout),
            after,
            [.. BalanceWarnings.Of(brokers, partitions, goal)]);
    }
}
