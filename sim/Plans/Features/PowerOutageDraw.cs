using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>Cuts the power of all nodes at once, and sometimes again while they start.</summary>
internal static class PowerOutageDraw
{
    private const int FirstFault = 7_300_000;

    public static RequiredMark[] Marks =>
    [
        new("intact-log-elected", 500), new("whole-log-elected", 500), new("committed-records-lost", 500),
        new("loss-accepted", 1_000), new("other-log-would-have-lost", 500),
    ];

    /// <summary>
    /// In half of the plans, the first topic does not sync. The cut then comes later, because a loss ends the
    /// checks of the clients.
    /// </summary>
    public static Plan AddTo(Plan plan, Prng random)
    {
        if (plan.Faults.Count == 0)
        {
            return plan;
        }
        var atMs = random.Between(plan.DurationMs / 4, plan.DurationMs * 3 / 4);
        if (random.Chance(1, 2) && plan.Topics is [{ Name: "history" } first, ..])
        {
            plan = plan with { Topics = [Unsynced(first), .. plan.Topics.Skip(1)] };
            atMs = (atMs + plan.DurationMs) / 2;
        }
        var againMs = atMs + random.Between(500, 3_000);
        long[] times = random.Chance(1, 4) && againMs < plan.DurationMs ? [atMs, againMs] : [atMs];
        var cuts = times.SelectMany(_ => plan.Nodes, static (time, node) => (time, node.Id)).Select(
            (it, i) => new PowerCut(it.Id, random.Between(1, 2_000)) { Id = FirstFault + i, AtMs = it.time });
        return plan with { Faults = [.. plan.Faults.Concat(cuts).OrderBy(static it => it.AtMs)] };
    }

    private static TopicPlan Unsynced(TopicPlan topic) => topic with
    {
        Configs = topic.Configs.SetItem("durability", "replicated").Remove(TopicPlan.FlushMessages),
        LossyCrashesMax = (int)(topic.Number("min.insync.replicas") ?? 1) - 1,
    };
}
