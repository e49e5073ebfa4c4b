using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using Confluent.Kafka;
using KafkaTests.Worker;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>Several jobs make runs at once, and change nothing else.</summary>
public sealed class JobsTests
{
    [Fact]
    public void A_search_makes_the_same_runs_with_any_number_of_jobs()
    {
        var searches = new[] { 1, 4 }
            .Select(static jobs => new ScenarioSearch(Scenario(nameof(Runs.At_least_once), jobs)))
            .ToList();

        Assert.Equal(searches[0].Run(), searches[1].Run());
        Assert.Equal(16, searches[0].Hashes.Distinct().Count());
        Assert.Equal(searches[0].Hashes, searches[1].Hashes);
    }

    [Fact]
    public void The_first_failure_is_the_same_with_any_number_of_jobs()
    {
        var reports = new[] { 1, 0, 5 }.Select(static jobs =>
            Assert.Throws<ClusterPropertyException>(Scenario(nameof(Runs.Exactly_once), jobs).Check).Message);

        Assert.Contains("was repeated", Assert.Single(reports.Select(SourceLines.RemoveFrom).Distinct()));
    }

    [Fact]
    public void Runs_that_disturb_each_other_pass_with_a_warning()
    {
        var summary = Crowded().Check();

        Assert.StartsWith("Ok, passed 4 runs", summary);
        Assert.Contains("A run failed only beside other runs", summary);
    }

    [Fact]
    public void A_search_whose_runs_disturb_each_other_has_no_verdict() =>
        Assert.Null(new ScenarioSearch(Crowded()).Run());

    /// <summary>The search takes one of the starts 3 and 4, drops the other, and repeats the first.</summary>
    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void An_escape_that_happens_only_once_is_reported(int escapingStart) => Assert.Contains(
        "escaped once", Assert.Throws<ClusterPropertyException>(Crowded(escapingStart).Check).Message);

    [Fact]
    public void A_negative_number_is_refused() => Assert.StartsWith(
        "Jobs must not be negative", Record.Exception(
            Scenario(nameof(Runs.At_least_once), -1).Check)?.Message);

    private static ClusterScenario Scenario(string method, int jobs) =>
        new(typeof(Runs), method) { Settings = new() { MaxTest = 16, Jobs = jobs, ShrinkRunsMax = 3 } };

    private static ClusterScenario Crowded(int escapingStart = 0) =>
        new(typeof(Crowd), nameof(Crowd.Needs_to_be_alone))
        {
            ConstructorArguments = [new Barrier(2), new StrongBox<int>(), escapingStart],
            Settings = new() { MaxTest = 4, Jobs = 2, Faults = ClusterFaults.None },
        };

    private static class Runs
    {
        public static void At_least_once(SimulatedCluster cluster, Distinct<string> names) =>
            cluster.AssertAtLeastOnce(names, Greet(cluster, names), static name => $"Hi, {name}");

        public static void Exactly_once(SimulatedCluster cluster, Distinct<string> names) =>
            cluster.AssertExactlyOnce(names, Greet(cluster, names), static name => $"Hi, {name}");

        private static IReadOnlyList<string> Greet(SimulatedCluster cluster, Distinct<string> names)
        {
            cluster.RunProgram<Greeter>("greeter", new() { Settings = { ["Greeting"] = "Hi" } })
                .RestartsAfter<KafkaException>();
            cluster.Produce("names", names);
            cluster.RunUntilQuiet();
            return cluster.ReadAll<Null, string>("greetings");
        }
    }

    private sealed class Crowd(Barrier meeting, StrongBox<int> starts, int escapingStart)
    {
        /// <summary>The first run is made twice. The next two fail only if they meet.</summary>
        public bool Needs_to_be_alone(SimulatedCluster cluster)
        {
            var start = Interlocked.Increment(ref starts.Value);
            var hasMet = start is 3 or 4 && meeting.SignalAndWait(TimeSpan.FromMinutes(2));
            if (start == escapingStart)
            {
                cluster.Machine.Host.Process.Scheduler.OnEscape("escaped once", " in the test");
                cluster.RunUntilQuiet();
            }
            return !hasMet;
        }
    }
}
