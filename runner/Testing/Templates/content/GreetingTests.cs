using Confluent.Kafka;
using KafkaTests.Worker;
using Testbed.Testing;
using Testbed.Testing.Simulation;
using Xunit;

namespace KafkaTests;

public sealed class GreetingTests
{
    // Jobs = 0 makes runs on all processors at once, so keep the state of a run out of static fields.
    [ClusterProperty(MaxTest = 50, Jobs = 0, VariedInputs = true)]
    public void Every_name_is_greeted_despite_faults(SimulatedCluster cluster, Distinct<string> names)
    {
        // A commit can fail during a rebalance. The worker then ends, and its supervisor starts it again.
        cluster.RunProgram<Greeter>("greeter", new() { Settings = { ["Greeting"] = "Welcome" } })
            .RestartsAfter<KafkaException>();

        cluster.Produce("names", names);
        cluster.RunUntilQuiet();

        // With AssertExactlyOnce, the test finds a name that is greeted twice.
        var greetings = cluster.ReadAll<Null, string>("greetings");
        cluster.AssertAtLeastOnce(names, greetings, name => $"Welcome, {name}");
    }

    [Fact]
    public async Task A_producer_retries_after_an_error_of_a_real_broker()
    {
        await using var kafka = await TestCluster.Start();
        var refusals = kafka.On(ApiKey.Produce).Answer(ErrorCode.NotEnoughReplicas).Times(2);
        using var producer = new ProducerBuilder<Null, string>(kafka.ClientConfig).Build();

        producer.Produce("names", new() { Value = "Ada" });

        var stored = Assert.Single(await kafka.WaitForRecords("names", count: 1));
        Assert.Equal(("Ada", 2), (stored.Value, refusals.Count));
    }
}
