using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Receipts;
using Testbed.Foundation;
using Testbed.Testing.Simulation;

namespace Testbed.Tests.Platforms;

/// <summary>A service test that passes, and one that a repeated receipt fails.</summary>
internal static class ReceiptScenarios
{
    public static ClusterScenario Passing =>
        new(typeof(ReceiptScenarios), nameof(AtLeastOnce)) { Settings = new() { MaxTest = 8 } };

    public static ClusterScenario Failing =>
        new(typeof(ReceiptScenarios), nameof(ExactlyOnce)) { Settings = new() { ShrinkRunsMax = 5 } };

    public static ulong HashOf(ulong seed) =>
        Passing.Prepare(Passing.PlanOf(seed, 1), null).RunUntil(Instant.Never).Hash;

    private static bool AtLeastOnce(SimulatedCluster cluster, Distinct<int> cents) =>
        Run(cluster, cents).Distinct().Count() == cents.Count;

    private static bool ExactlyOnce(SimulatedCluster cluster, Distinct<int> cents) =>
        Run(cluster, cents).Count == cents.Count;

    private static IReadOnlyList<string> Run(SimulatedCluster cluster, Distinct<int> cents)
    {
        cluster.RunProgram<ReceiptWorker>("worker").RestartsAfter<KafkaException>();
        cluster.CreateTopic("receipts");
        cluster.Produce("refunds", cents);
        cluster.RunUntilQuiet();
        return cluster.ReadAll<Null, string>("receipts");
    }
}
