using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Sim.Formats;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Testing.Services;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Testing.Hazards;

/// <summary>How a search chooses, judges and reports its runs with hazards.</summary>
public sealed class RiskTests(ITestOutputHelper output)
{
    private static readonly ScenarioSettings Calm = new() { MaxTest = 1, Faults = ClusterFaults.None };

    [Fact]
    public void A_risk_leaves_the_test_green_and_can_be_replayed()
    {
        var summary = Check("malformed", new() { MaxTest = 4, RuledOut = ["duplicate"] });

        Assert.Matches(
            @"\nRisk malformed: unreadable records, .* offset 3. Then desk threw JsonException: .*\n"
                + @"  When: .*\n  Cure: .*\n  Replay = .*\nTo fail on a risk, .*\nRuled out: duplicate.\n",
            summary);
        Assert.Contains(". But it has 1 risk.\n", summary);
        Assert.Contains("Not shown: no run had tombstone, null-key, ", summary);
        var replay = summary.Split("Replay = ")[1].Split('"')[1];
        Assert.Contains(
            "half a value",
            Assert.Throws<ClusterPropertyException>(() => Check("malformed", new() { Replay = replay }))
                .Message);
        Assert.StartsWith("The replayed run passed", Check("none", new() { Replay = replay }));
    }

    [Fact]
    public void Hazards_change_no_usual_run()
    {
        var settings = new ScenarioSettings { MaxTest = 2 };
        var with = new ScenarioSearch(OrderDesk.With("none", settings));
        var without = new ScenarioSearch(OrderDesk.With("none", settings with { RuledOut = ["all"] }));

        Assert.Contains("In further runs, it survived 1 hazard.", with.Run());
        Assert.DoesNotContain("hazard", without.Run());
        Assert.Equal(without.Hashes, with.Hashes);
    }

    [Fact]
    public void A_test_that_restricts_its_faults_gets_no_further_run()
    {
        var summary = Check("malformed", Calm with { MaxTest = 2 });

        Assert.Contains("because the test restricts Faults.", summary);
        Assert.DoesNotContain("further run", summary);
    }

    [Fact]
    public void A_test_with_a_fixture_gets_no_further_run()
    {
        var scenario = new ClusterScenario(typeof(Copier), nameof(Copier.Keeps_the_values))
        {
            ConstructorArguments = [new List<int>()], Settings = new() { MaxTest = 2 },
        };

        Assert.Contains("because all runs share the fixture List", scenario.Check());
    }

    [Theory]
    [InlineData("leader-loss", "desk writes to confirmations with acks=1.")]
    [InlineData("aborted-input", "desk reads orders with isolation.level=read_uncommitted.")]
    public void A_setting_is_named_without_a_loss(string hazard, string words)
    {
        Assert.Contains($"\nIts requests show: {words} That exposes it to {hazard}. ", Check(hazard, Calm));
        Assert.DoesNotContain("Its requests", Check(hazard, Calm with { RuledOut = [hazard] }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Overlapping_writes_are_named_without_idempotence(bool isIdempotent)
    {
        var summary = LambdaSearch.Passes(Calm, cluster =>
        {
            cluster.CreateTopic("out");
            cluster.Run("writer", host =>
            {
                using var producer = host.Producer<Null, int>(
                    new ProducerConfig { EnableIdempotence = isIdempotent, LingerMs = 0 });
                foreach (var value in Enumerable.Range(1, 100))
                {
                    producer.Produce("out", new() { Value = value });
                    host.Sleep(TimeSpan.FromMilliseconds(1));
                }
                producer.Flush();
            });
            cluster.RunUntilQuiet();
        });

        Assert.Equal(!isIdempotent, summary.Contains("Its requests show: writer has several writes to out"));
    }

    [Theory]
    [InlineData("low-commit", "Its last commit is one too low in every run.")]
    [InlineData("high-commit", "That is one too high, so its next start skips a record.")]
    public void A_commit_that_is_off_by_one_gets_a_warning(string flaw, string words) =>
        Assert.Contains(words, Check(flaw, Calm));

    [Theory]
    [InlineData("tombstones", "", "unknown name \"tombstones\". Use \"all\", or some of duplicate, ")]
    [InlineData("", "kill", "RuledOut has \"kill\", which belongs to the usual runs")]
    [InlineData("tombstone", "tombstone", "Remove it from one of them")]
    [InlineData("compression", "", "which no run can have, because")]
    public void Bad_names_are_refused(string hazard, string ruledOut, string words)
    {
        var settings = Calm with
        {
            Hazards = hazard is "" ? [] : [hazard], RuledOut = ruledOut is "" ? [] : [ruledOut],
        };

        Assert.Contains(words, Assert.Throws<PlanException>(() => Check("none", settings)).Message);
    }

    [Fact]
    public void The_failure_of_a_demanded_hazard_is_shrunk()
    {
        var scenario = new ClusterScenario(typeof(Copier), nameof(Copier.Keeps_the_values))
        {
            ConstructorArguments = [null], Settings = Calm with { Hazards = ["duplicate"] },
        };

        var message = Assert.Throws<ClusterPropertyException>(scenario.Check).Message;

        Assert.Contains("values = [1]", message);
        Assert.Contains("the input at in-0 offset 0 was stored twice", message);
    }

    [ClusterProperty(MaxTest = 1, Hazards = ["all"], RuledOut = ["duplicate", "missing-topic"])]
    public void The_attribute_has_both_settings(SimulatedCluster cluster)
    {
        var settings = new ClusterScenario(GetType(), nameof(The_attribute_has_both_settings)).Settings;

        Assert.Equal(["all", "duplicate", "missing-topic"], settings.Hazards.Concat(settings.RuledOut));
        Assert.NotEqual(0, cluster.BrokerCount);
    }

    [Theory]
    [InlineData(nameof(Copier.Keeps_the_values), "malformed", "it survived 1 hazard")]
    [InlineData(nameof(Copier.Keeps_the_offsets), "offset-gaps", "only the offsets or partitions differ")]
    [InlineData(nameof(Copier.Keeps_the_offsets), "new-partition", "only the offsets or partitions differ")]
    [InlineData(nameof(Copier.Starts_once), "missing-offset", "also fails in a similar run without that")]
    [InlineData(nameof(Copier.Has_what_the_topic_has), "recreated-topic", "the test reads its inputs")]
    public void A_failure_that_is_due_to_the_test_is_no_harm(string test, string hazard, string words)
    {
        var scenario = new ClusterScenario(typeof(Copier), test)
        {
            ConstructorArguments = [null], Settings = Calm with { Hazards = [hazard] },
        };

        Assert.Contains(words, scenario.Check());
    }

    [Fact]
    public void An_input_that_is_lost_to_a_malformed_one_is_harm() => Assert.Contains(
        "was lost",
        Assert.Throws<ClusterPropertyException>(
            () => Check("gives-up", Calm with { Hazards = ["malformed"], ShrinkRunsMax = 0 })).Message);

    private string Check(string flaw, ScenarioSettings settings)
    {
        var summary = OrderDesk.With(flaw, settings).Check();
        output.WriteLine(summary);
        return summary;
    }

    /// <summary>Tests of a service that notes each record, whatever it contains.</summary>
    private sealed class Copier(List<int>? runs)
    {
        private readonly SortedDictionary<(int Partition, long Offset), string> _copies = [];

        public void Keeps_the_values(SimulatedCluster cluster, Distinct<int> values)
        {
            Run(cluster, values);
            Assert.Equal(values.Select(TextOf), _copies.Values);
        }

        public void Keeps_the_offsets(SimulatedCluster cluster, Distinct<int> values)
        {
            Run(cluster, values);
            Assert.Equal(values.Select(static (_, index) => (0, (long)index)), _copies.Keys);
        }

        public void Starts_once(SimulatedCluster cluster, Distinct<int> values) =>
            Assert.Equal(1, Run(cluster, values).StartCount);

        public void Has_what_the_topic_has(SimulatedCluster cluster, Distinct<int> values)
        {
            Run(cluster, values);
            Assert.Equal(cluster.ReadAll<Null, string>("in"), _copies.Values);
        }

        private static string TextOf(int value) => $"value-{value}";

        private SimulatedService Run(SimulatedCluster cluster, Distinct<int> values)
        {
            runs?.Add(values.Count);
            cluster.CreateTopic("in");
            var service = cluster.Run("copier", host =>
            {
                var config = BuggyServices.Reading(static one => one.TopicMetadataRefreshIntervalMs = 10_000);
                using var consumer = host.Consumer<Ignore, string>(config);
                consumer.Subscribe("in");
                while (true)
                {
                    var record = consumer.Consume();
                    _copies[(record.Partition, record.Offset)] = record.Message.Value;
                    consumer.StoreOffset(record);
                }
            }).RestartsAfter<KafkaException>();
            cluster.RunFor(TimeSpan.FromSeconds(1));
            cluster.Produce("in", values.Select(TextOf));
            cluster.RunUntilQuiet();
            return service;
        }
    }
}
