using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Real;

/// <summary>
/// Generates plans for real processes. A real run is expensive, so each plan has replication and faults, and
/// nothing that would be left out.
/// </summary>
internal static class RealPlanDraw
{
    private const int Replicas = 3;
    private const int PlainBroker = 4;
    private const string MinInSync = "min.insync.replicas";

    /// <summary>
    /// A JVM needs about this many times longer to recover, so its faults are further apart.
    /// </summary>
    private const int KafkaStretch = 3;

    public static Plan Of(ulong seed, long? durationMs, bool hasKafka)
    {
        var random = PlanDraw.Stream(seed, "real");
        var (drawnMs, stretch) = (random.Between(10_000, 20_000), hasKafka ? KafkaStretch : 1);
        var ids = Enumerable.Range(1, random.Chance(1, 4) ? PlainBroker : Replicas);
        var plan = new Plan
        {
            Seed = seed,
            Mode = random.Chance(1, 3) ? SearchMode.Edge : SearchMode.Fixed,
            DurationMs = durationMs / stretch ?? drawnMs,
            Format = random.Chance(1, 3) ? new FormatPlan { Voters = [1, 2, 3] } : null,
            Nodes = [.. ids.Select(id => Node(seed, id))],
            Topics = TopicDraw.Topics(seed, Replicas),
        };
        plan = plan with { Clients = ClientDraw.Clients(seed, plan.Topics, plan.Nodes) };
        plan = random.Chance(1, 2) ? TransactionDraw.AddTo(plan, Replicas) : plan;
        plan = plan with { Faults = [.. FaultSchedule.Draw(plan), .. TransactionFaults.Draw(plan)] };
        var faults = plan.Faults.Concat(Outages(plan, random))
            .OrderBy(static it => it.AtMs)
            .Select((it, i) => it with { Id = i + 1, AtMs = it.AtMs * stretch });
        plan = plan with
        {
            DurationMs = durationMs ?? drawnMs * stretch,
            Topics = [.. plan.Topics.Select(Replicated)],
            Faults = [.. faults],
        };
        return new RealPlan(plan, hasKafka).Plan;
    }

    private static NodePlan Node(ulong seed, int id) => new()
    {
        Id = id,
        Roles = id == PlainBroker ? ["broker"] : ["broker", "controller"],
        Settings = BrokerSettings.Draw(PlanDraw.Stream(seed, "node", id)).Add(MinInSync, "2"),
    };

    private static TopicPlan Replicated(TopicPlan topic) =>
        topic with { Replicas = Replicas, Configs = topic.Configs.SetItem(MinInSync, "2") };

    /// <summary>Most drawn faults hit clients, or end before a broker's session does.</summary>
    private static IEnumerable<Fault> Outages(Plan plan, Prng random)
    {
        var (node, forMs) = (random.Below(Replicas) + 1, random.Between(3_000, 12_000));
        Fault outage = random.Below(3) switch
        {
            0 => new ProcessCrash(node, forMs / 3),
            1 => new Pause(node, forMs),
            _ => new NetworkPartition([node, plan.Clients[0].Id], forMs),
        };
        yield return outage with { AtMs = random.Below(plan.DurationMs / 2) };
        // A broker that dies together with the controller may count as a second replica that lost records.
        if (plan.Nodes.Count == PlainBroker && !plan.Faults.OfType<ClusterRestart>().Any())
        {
            yield return new WipedDisk(PlainBroker, "data", 500) { AtMs = random.Below(plan.DurationMs) };
        }
    }
}
