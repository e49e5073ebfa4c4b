using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>Runs a lambda as a test with one broker and without faults.</summary>
internal sealed class OneRun(Action<SimulatedCluster> test)
{
    public static void Passes(Action<SimulatedCluster> test, Dictionary<string, string>? settings = null) =>
        Assert.Null(Run(test, settings).Violation);

    /// <summary>Returns the broken promise as text.</summary>
    public static string Fails(Action<SimulatedCluster> test) => $"{Run(test).Violation?.Promise}";

    public static SimulationReport Run(
        Action<SimulatedCluster> test, Dictionary<string, string>? settings = null)
    {
        var scenario = new ClusterScenario(typeof(OneRun), nameof(Test))
        {
            ConstructorArguments = [test],
            Settings = new ScenarioSettings
            {
                Brokers = 1, Faults = ClusterFaults.None, BrokerSettings = settings ?? [],
            },
        };
        return scenario.Prepare(scenario.PlanOf(1, 0) with { DurationMs = 3_000, Order = null }, null)
            .RunUntil(Instant.Never);
    }

    private void Test(SimulatedCluster cluster) => test(cluster);
}
