using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;

namespace Testbed.Sim.Plans;

/// <summary>Generates the random admin clients that change topics while the topics are in use.</summary>
internal static class OperatorDraw
{
    private const int Mover = 404;
    private const int Tuner = 405;
    private const int FirstReassigner = 601;
    private const int ReassignersMax = 3;

    /// <param name="seed">The seed of the plan.</param>
    /// <param name="topics">The topics that are not deleted during the run.</param>
    /// <param name="nodes">The nodes of the cluster.</param>
    /// <param name="hasGroups">If true, the clients may also change __consumer_offsets.</param>
    public static IEnumerable<OperatorPlan> Operators(
        ulong seed, IEnumerable<TopicPlan> topics, IReadOnlyList<NodePlan> nodes, bool hasGroups)
    {
        List<string> names = [.. topics.Select(static topic => topic.Name)];
        if (hasGroups)
        {
            names.Add(GroupCoordinator.Topic);
        }
        var moves = PlanDraw.Stream(seed, "mover");
        if (nodes[0].Disks.Count > 1 && moves.Chance(1, 2))
        {
            yield return new MoverPlan
            {
                Id = Mover,
                Topic = names[moves.Below(names.Count)],
                PauseMsMax = moves.Between(50, 4_000),
            };
        }
        var tunes = PlanDraw.Stream(seed, "tuner");
        if (tunes.Chance(1, 3))
        {
            yield return new TunerPlan
            {
                Id = Tuner,
                Topic = names[tunes.Below(names.Count)],
                PauseMsMax = tunes.Between(20, 4_000),
            };
        }
        foreach (var plan in nodes.Count > 1 ? Reassigners(PlanDraw.Stream(seed, "reassigner"), names) : [])
        {
            yield return plan;
        }
    }

    /// <summary>
    /// Generates clients that reassign partitions, in a quarter of the runs: either one slow client or
    /// several fast clients that interfere with each other.
    /// </summary>
    private static IEnumerable<ReassignerPlan> Reassigners(Prng random, List<string> topics)
    {
        var count = !random.Chance(1, 4) ? 0 : random.Chance(1, 3) ? ReassignersMax : 1;
        for (var i = 0; i < count; i++)
        {
            yield return new ReassignerPlan
            {
                Id = FirstReassigner + i,
                Topic = topics[random.Below(topics.Count)],
                PauseMsMax = count > 1 ? random.Between(1, 50) : random.Between(50, 4_000),
            };
        }
    }
}
