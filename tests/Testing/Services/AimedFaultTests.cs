using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Sim.Plans;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Scenarios;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>The effects of faults at calls, and their form in plans and replay lines.</summary>
public sealed class AimedFaultTests
{
    [Theory]
    [InlineData("kill,101,before,produce,out,2,100", "1 2 3", 2)]
    [InlineData("kill,101,after,produce,out,2,100", "1 2 2 3", 2)]
    [InlineData("kill,101,before,commit,in,3,30000", "1 2 3 3", 2)]
    [InlineData("kill,101,after,commit,in,3,100", "1 2 3", 2)]
    [InlineData("hang,101,before,commit,in,1,9000", "1 1 2 3", 2)]
    [InlineData("freeze,101,before,commit,in,3,1000", "1 2 3", 1)]
    [InlineData("freeze,101,before,commit,in,3,20000", "1 2 3 3", 2)]
    [InlineData("cut-off,101,before,commit,in,1,20000", "1 1 2 3", 2)]
    [InlineData("lose-response,101,before,produce,out,1,100", "1 1 2 3", 1)]
    public void A_fault_hits_its_call(string fault, string copies, int starts) => Assert.DoesNotContain(
        "Warning",
        LambdaSearch.Passes(LambdaSearch.With(fault), cluster =>
        {
            Assert.Equal(starts, Copy(cluster).StartCount);
            Assert.Equal(copies, string.Join(' ', cluster.ReadAll<Null, int>("out")));
        }));

    [Theory]
    [InlineData("partition.assignment.strategy", "range", 1)]
    [InlineData("partition.assignment.strategy", "range", 2)]
    [InlineData("partition.assignment.strategy", "cooperative-sticky", 1)]
    [InlineData("group.protocol", "consumer", 1)]
    public void A_rebalance_takes_partitions_away_and_returns_them(string setting, string value, int count) =>
        LambdaSearch.Passes(LambdaSearch.With("rebalance,101,after,consume,in,1,12000"), cluster =>
        {
            var config = new ConsumerConfig { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest };
            config.Set(setting, value);
            List<int> held = [];
            cluster.CreateTopic("in", partitions: 6);
            Enumerable.Range(0, count).ToList().ForEach(index => cluster.Run($"reader-{index}", host =>
            {
                using var consumer = host.Consumer<Ignore, int>(config);
                consumer.Subscribe("in");
                while (true)
                {
                    consumer.Consume(500);
                    held.AddRange(index == 0 ? [consumer.Assignment.Count] : []);
                }
            }));
            cluster.Produce("in", Enumerable.Range(0, 20), static number => number);
            cluster.RunUntilQuiet();
            Assert.Contains(6 / (count + 1), held);
            Assert.Equal(6 / count, held[^1]);
        });

    [Fact]
    public void A_replay_is_stale_if_the_call_of_its_fault_never_comes() => Assert.Contains(
        "copier no longer makes call 4 of the kind commit in",
        LambdaSearch.Fails(LambdaSearch.With("kill,101,before,commit,in,4,100"), cluster => Copy(cluster)));

    [Fact]
    public void No_fault_begins_after_the_wait_for_quiet() => Assert.StartsWith(
        "The replay is stale",
        LambdaSearch.Fails(LambdaSearch.With("kill,101,before,commit,in,4,100"), cluster =>
        {
            var copier = Copy(cluster);
            cluster.Produce("in", [4]);
            cluster.RunFor(TimeSpan.FromSeconds(10));
            Assert.Equal((4, 1), (cluster.ReadAll<Null, int>("out").Count, copier.StartCount));
        }));

    [Theory]
    [InlineData("17:2:t:3,5:40/0.1")]
    [InlineData("17:2:t::40x400:l:p3:g:b:fail,101,before,fake,save,2,0,3,timed-out")]
    [InlineData("17:2:o:*:40/1.-3:s:d8000:delay,1000,before,http,GET%20shop%3A80%2F%2A%2C,2,500")]
    public void A_replay_line_survives_parsing_and_a_plan_file(string line)
    {
        Assert.Equal(line, $"{ScenarioCase.Parse(line)}");
        var text = PlanText.Write(ScenarioCase.Parse(line).ToPlan("A.b", new ScenarioSettings()));
        Assert.Equal(text, PlanText.Write(PlanText.Read(text)));
    }

    [Theory]
    [InlineData("melt,101,before,commit,in,1,1", "is not a text that a failure has printed")]
    [InlineData("kill,101,before,commit,in,1", "is not a text that a failure has printed")]
    [InlineData("kill,101,before,commit,in,0,1", "needs an nth of at least 1")]
    [InlineData("kill,1,before,commit,in,1,1", "is only for the services of a test")]
    [InlineData("kill,1000,before,http,in,1,1", "not possible before its call")]
    [InlineData("refuse,101,after,produce,in,1,1", "not possible after its call")]
    public void An_impossible_fault_is_refused(string fault, string words) => Assert.Contains(
        words,
        Record.Exception(() => LambdaSearch.Passes(LambdaSearch.With(fault), static _ => { }))?.Message);

    /// <summary>Copies 1, 2 and 3 at least once.</summary>
    internal static SimulatedService Copy(SimulatedCluster cluster)
    {
        var copier = cluster.Run("copier", async host =>
        {
            using var consumer = host.Consumer<Ignore, int>(BuggyServices.Reading());
            using var producer = host.Producer<Null, int>([]);
            consumer.Subscribe("in");
            while (consumer.Consume() is { } record)
            {
                await producer.ProduceAsync("out", new() { Value = record.Message.Value });
                consumer.Commit(record);
            }
        }).RestartsAfter<KafkaException>();
        cluster.Produce("in", [1, 2, 3]);
        cluster.RunUntilQuiet();
        return copier;
    }
}
