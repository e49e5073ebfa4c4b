using Confluent.Kafka;
using KafkaTests.Worker;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Programs;

/// <summary>Counts the work of the template's test. The counts do not depend on the machine.</summary>
public sealed class TemplateCostTests(ITestOutputHelper output)
{
    /// <summary>The limits are about a tenth above the counts.</summary>
    [LongFact]
    public void A_hundred_runs_stay_within_their_cost()
    {
        var search = new ScenarioSearch(new(typeof(Template), nameof(Template.Every_name_is_greeted))
        {
            Settings = new() { VariedInputs = true },
        });

        var summary = search.Run();

        output.WriteLine($"{summary}\n{search.Tally.Events} events, {search.Tally.Turns} turns");
        Assert.Contains("No run showed two threads that may race", summary);
        Assert.InRange(search.Tally.Events, 1, 1_600_000);
        Assert.InRange(search.Tally.Turns, 1, 24_000);
    }

    private sealed class Template
    {
        public static void Every_name_is_greeted(SimulatedCluster cluster, Distinct<string> names)
        {
            cluster.RunProgram<Greeter>("greeter", new() { Settings = { ["Greeting"] = "Welcome" } })
                .RestartsAfter<KafkaException>();
            cluster.Produce("names", names);
            cluster.RunUntilQuiet();

            var greetings = cluster.ReadAll<Null, string>("greetings");
            cluster.AssertAtLeastOnce(names, greetings, static name => $"Welcome, {name}");
        }
    }
}
