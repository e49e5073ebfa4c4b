using System;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Threads;
using Xunit;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>The behaviour of simulated clients that has no real counterpart, or that needs a fault.</summary>
public sealed class SimulatedClientTests
{
    [Theory]
    [InlineData("Consume")]
    [InlineData("Poll")]
    [InlineData("Flush")]
    [InlineData("Consume Poll Flush")]
    public void A_busy_loop_passes_a_minute_in_few_turns(string calls) => Talks(t =>
    {
        var (consumer, producer) = (t.Assigned(0, "fetch.wait.max.ms=500"), t.Producer());
        var (start, turns) = (t.Time.GetTimestamp(), 0);
        for (; turns < 2_000 && t.Time.GetElapsedTime(start) < Talk.Long; turns++)
        {
            _ = calls.Contains("Consume") ? consumer.Consume(0) : null;
            _ = calls.Contains("Poll") ? producer.Poll(TimeSpan.Zero) : 0;
            _ = calls.Contains("Flush") ? producer.Flush(TimeSpan.Zero) : 0;
        }
        Assert.InRange(turns, 100, 1_000);
    });

    [Fact]
    public void A_partitioner_may_wait_even_for_the_first_record() => Talks(t =>
    {
        var producer = t.Producer<string, string>(builder => builder.SetDefaultPartitioner((_, _, _, _) =>
        {
            Assert.NotNull(Fiber.Current);
            t.Sleep(10);
            return 0;
        }));
        Assert.Equal(Talk.At(0), producer.ProduceAsync("t", Talk.Of("a", "k")).Result.TopicPartitionOffset);
    });

    [Fact]
    public void The_handle_of_a_host_client_names_the_alternative() => Assert.Contains(
        "cluster.RunProgram",
        OneRun.Fails(static cluster => cluster.Call(static host => host.AdminClient([]).Handle)));

    [Fact]
    public void The_handlers_learn_that_all_brokers_are_down()
    {
        var scenario = new ClusterScenario(typeof(SimulatedClientTests), nameof(ConsumeThroughAnOutage))
        {
            Settings = new ScenarioSettings { Brokers = 1, Faults = ClusterFaults.None },
        };
        var plan = scenario.PlanOf(1, 0) with
        {
            DurationMs = 20_000,
            Faults = [new ProcessCrash(Node: 1, DownMs: 5_000) { Id = 1, AtMs = 10_000 }],
        };
        Assert.Null(scenario.Prepare(plan, null).RunUntil(Foundation.Instant.Never).Violation);
    }

    private static void ConsumeThroughAnOutage(SimulatedCluster cluster) => Talks(cluster, static t =>
    {
        var consumer = t.Consumer<string, string>(
            builder => builder
                .SetErrorHandler((_, error) => t.Say(error))
                .SetLogHandler((_, line) => t.Say(line.Facility)),
            "log_level=3",
            "fetch.wait.max.ms=500");
        consumer.Assign(Talk.T0);
        consumer.Consume(Talk.Long);
        Assert.Equal(["FAIL", "Local_Transport", "Local_AllBrokersDown"], t.Lines);
    });

    private static void Talks(Action<Talk> dialogue) => OneRun.Passes(cluster => Talks(cluster, dialogue));

    private static void Talks(SimulatedCluster cluster, Action<Talk> dialogue)
    {
        cluster.CreateTopic("t");
        cluster.Call(host =>
        {
            using var talk = new Talk(host, "simulated");
            dialogue(talk);
            return true;
        });
    }
}
