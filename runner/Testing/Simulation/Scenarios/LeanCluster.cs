using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Removes the work of a run's cluster that none of its faults needs.</summary>
internal static class LeanCluster
{
    private static readonly KeyValuePair<string, string>[] RareChores =
    [
        new("replica.high.watermark.checkpoint.interval.ms", "60000"),
        new("replica.fetch.wait.max.ms", "2500"),
    ];

    /// <summary>No broker fails, so the controller need not notice that quickly.</summary>
    private static readonly KeyValuePair<string, string>[] RareHeartbeats =
    [
        new("broker.heartbeat.interval.ms", "30000"),
        new("broker.session.timeout.ms", "120000"),
        new("controller.quorum.fetch.timeout.ms", "120000"),
    ];

    private static readonly KeyValuePair<string, string>[] OneReplica =
        [new("default.replication.factor", "1"), new("min.insync.replicas", "1")];

    /// <summary>Keeps several brokers only if the test asks for them, or a fault hits one.</summary>
    public static Plan Of(Plan plan, ScenarioSettings settings)
    {
        var isCalm = !plan.Faults.Any(HitsBroker);
        if (isCalm && settings.Brokers == 0)
        {
            plan = With(plan with { Nodes = [plan.Nodes[0]] }, OneReplica, settings);
        }
        // The test's own timeouts may not suit longer pauses.
        var areasOfTest = settings.BrokerSettings.Keys.Select(static name => name.Split('.')[0]).ToList();
        plan = areasOfTest.Contains("replica") ? plan : With(plan, RareChores, settings);
        var isAlone = isCalm && plan.Nodes.Count == 1;
        return isAlone && !areasOfTest.Exists(static area => area is "broker" or "controller")
            ? With(plan, RareHeartbeats, settings)
            : plan;
    }

    private static bool HitsBroker(Fault fault) =>
        fault.Nodes.Any(static node => node < ScenarioPlan.FirstMachine)
        || (fault.Companion is { } companion && HitsBroker(companion));

    private static Plan With(Plan plan, KeyValuePair<string, string>[] entries, ScenarioSettings settings)
    {
        var nodes = plan.Nodes.Select(node =>
            node with { Settings = node.Settings.SetItems(entries).SetItems(settings.BrokerSettings) });
        return plan with { Nodes = [.. nodes] };
    }
}
