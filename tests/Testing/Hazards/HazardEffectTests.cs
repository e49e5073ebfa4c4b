using System;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Testbed.Tests.Testing.Services;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Testing.Hazards;

/// <summary>Each hazard harms the service that has its flaw, and none harms the careful service.</summary>
public sealed class HazardEffectTests(ITestOutputHelper output)
{
    private static readonly ScenarioSettings OneRun = new() { MaxTest = 1, ShrinkRunsMax = 0 };

    public static TheoryData<string> Names => [.. HazardCatalogue.All
        .Where(static hazard => hazard is { Kind: not null, InSimulator.HasOwnRuns: true })
        .Select(static hazard => hazard.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_hazard_harms_the_service_with_its_flaw(string name)
    {
        var scenario = OrderDesk.With(name, OneRun with { Hazards = [name] });

        var message = Assert.Throws<ClusterPropertyException>(scenario.Check).Message;

        output.WriteLine(message);
        Assert.Contains($"0 faults, the hazard {name}.", message);
        Assert.Contains($"Cure: {HazardCatalogue.Find(name)!.Cure}", message);
        Assert.Matches("Verdict: (test-failed|service-failed|not-finished)", message);
        Assert.DoesNotContain("Warning", message);
    }

    /// <summary>A broker cannot notice that the first write of a producer to a partition failed.</summary>
    [Fact]
    public void An_idempotent_producer_keeps_the_order_of_its_first_writes()
    {
        var settings = OneRun with { Hazards = ["refused-in-flight"] };

        var summary = LambdaSearch.Passes(settings, static cluster =>
        {
            cluster.CreateTopic("out");
            cluster.Run("writer", static host =>
            {
                var config = new ProducerConfig { EnableIdempotence = true };
                using var producer = host.Producer<Null, int>(config);
                foreach (var value in Enumerable.Range(1, 3))
                {
                    producer.Produce("out", new() { Value = value });
                    host.Sleep(TimeSpan.FromMilliseconds(200));
                }
                producer.Flush();
            });
            cluster.RunUntilQuiet();
            Assert.Equal([1, 2, 3], cluster.ReadAll<Null, int>("out"));
        });

        Assert.Contains("it survived 1 hazard", summary);
    }

    [Fact]
    public void A_test_that_depends_on_the_date_is_not_harmed_by_a_long_stop() => Assert.Contains(
        "Not shown: the effect of long-stop, because the test's results change with the date",
        LambdaSearch.Passes(OneRun with { Hazards = ["long-stop"] }, static cluster =>
        {
            var hour = -1;
            cluster.Run("reader", host =>
            {
                hour = host.Time.GetUtcNow().Hour;
                using var consumer = host.Consumer<Ignore, int>(BuggyServices.Reading());
                consumer.Subscribe("in");
                while (true)
                {
                    consumer.StoreOffset(consumer.Consume());
                }
            }).RestartsAfter<KafkaException>();
            cluster.Produce("in", [1]);
            cluster.RunUntilQuiet();
            Assert.Equal(0, hour);
        }));

    /// <summary>The oracles of the brokers watch a replay, and a deleted topic ends some of them.</summary>
    [Fact]
    public void A_recreated_topic_can_be_replayed_with_transactions() => Assert.StartsWith(
        "The replayed run passed",
        OrderDesk.With("", new() { Replay = "1:1:t::5:l:d8000:hazard,recreated-topic,orders" }).Check());

    [LongFact]
    public void The_careful_service_survives_all_hazards()
    {
        var summary = OrderDesk.With("", new() { MaxTest = 3, Hazards = ["all"] }).Check();

        output.WriteLine(summary);

        // A producer with transactions cannot meet fatal-error.
        Assert.Contains($"In further runs, it survived {Names.Count - 1} hazards.", summary);
        Assert.DoesNotContain("risk", summary);
        Assert.DoesNotContain("Its requests show", summary);
        Assert.DoesNotContain("Warning", summary);
        Assert.DoesNotContain("the effect of", summary);
    }
}
