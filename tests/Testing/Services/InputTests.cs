using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>Varied inputs, and the assertions that compare inputs with results.</summary>
public sealed class InputTests
{
    private static readonly ScenarioSettings Calm = new() { Replay = "1:0:t::5:d5000" };

    [Theory]
    [InlineData(new[] { 10, 30 }, "The input 2 at in-0 offset 1 was lost")]
    [InlineData(new[] { 10, 20, 30, 20 }, "The input 2 at in-0 offset 1 was repeated")]
    [InlineData(new[] { 10, 20, 30, 40 }, "The result 40 belongs to no input")]
    [InlineData(new[] { 30, 20, 10 }, "3 at in-0 offset 2 has overtaken 1 at in-0 offset 0")]
    public void A_failed_assertion_names_the_record(int[] results, string words) =>
        Assert.Contains(words, LambdaSearch.Fails(Calm, cluster =>
        {
            cluster.Produce("in", [1, 2, 3]);
            cluster.RunUntilQuiet();
            cluster.AssertExactlyOnce([1, 2, 3], results, static one => 10 * one);
            cluster.AssertInOrderPerKey([1, 2, 3], results, static one => 10 * one, static one => one % 2);
        }));

    [Fact]
    public void Records_without_a_key_reach_all_partitions() => LambdaSearch.Passes(Calm, static cluster =>
    {
        cluster.CreateTopic("in", partitions: 2);
        cluster.CreateTopic("out", partitions: 2);
        cluster.Produce("in", Enumerable.Range(1, 20));
        cluster.Run("writer", static host =>
        {
            using var producer = host.Producer<Null, int>(new ProducerConfig());
            for (var value = 0; value < 20; value++)
            {
                producer.Produce("out", new() { Value = value });
                producer.Flush();
                host.Sleep(TimeSpan.FromMilliseconds(50));
            }
        });
        cluster.RunUntilQuiet();

        Assert.All(["in", "out"], topic => Assert.Equal(
            2, cluster.ReadRecords<Null, int>(topic).DistinctBy(static one => one.Partition).Count()));
    });

    [Fact]
    public void A_JSON_text_stays_readable_in_a_message() => Assert.Contains(
        """The input "{\"Id\":1}" was lost""",
        LambdaSearch.Fails(
            Calm, static cluster => cluster.AssertAtLeastOnce(["""{"Id":1}"""], [], static one => one)));

    [Fact]
    public void Repeats_and_other_keys_do_not_break_the_order() => LambdaSearch.Passes(Calm, static cluster =>
        cluster.AssertInOrderPerKey([1, 2, 3], [2, 1, 3, 1, 3], static one => one, static one => one % 2));

    [Fact]
    public void Varied_inputs_are_stored_once_with_partitions_gaps_and_a_backlog()
    {
        List<Stored> runs = [];

        new ClusterScenario(typeof(Storing), nameof(Storing.Test))
        {
            ConstructorArguments = [runs], Settings = new() { MaxTest = 20, VariedInputs = true },
        }.Check();

        Assert.Contains(runs, static run => run.Partitions > 1);
        Assert.Contains(runs, static run => run.HasGaps);
        Assert.Contains(runs, static run => run.Count > 200);
    }

    private sealed record Stored(int Partitions, bool HasGaps, int Count);

    private sealed class Storing(List<Stored> runs)
    {
        public void Test(SimulatedCluster cluster, Distinct<int> inputs)
        {
            cluster.Produce("in", inputs);
            cluster.RunUntilQuiet();
            var records = cluster.ReadRecords<Null, int>("in");
            var partitions = records.ToLookup(static one => one.Partition);
            var hasGaps = partitions.Any(static all => all.Last().Offset >= all.Count());
            runs.Add(new Stored(partitions.Count, hasGaps, records.Count));
            Assert.Equal(inputs, records.Select(static one => one.Message.Value).Order());
        }
    }
}
