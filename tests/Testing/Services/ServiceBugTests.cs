using System;
using System.Linq;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Shared;
using Testbed.Tests.Testing.Examples;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Testing.Services;

/// <summary>Each typical bug of a service is found, replayed and shrunk, and its fix passes.</summary>
public sealed class ServiceBugTests(ITestOutputHelper output)
{
    public static TheoryData<string, ClusterFaults> Bugs => new()
    {
        { nameof(BuggyServices.Commit_before_processing), ClusterFaults.All },
        { nameof(BuggyServices.Processing_after_a_rebalance), ClusterFaults.All },
        { nameof(BuggyServices.Cache_kept_after_a_loss), ClusterFaults.All },
        { nameof(BuggyServices.Retry_that_reorders), ClusterFaults.All },
        { nameof(BuggyServices.Producer_that_reorders), ClusterFaults.All },

        // A crash of the service would repeat a record even with idempotence.
        { nameof(BuggyServices.Duplicate_after_a_timeout), ClusterFaults.Network | ClusterFaults.Brokers },
        { nameof(BuggyServices.Null_value), ClusterFaults.All },
        { nameof(BuggyServices.Wrong_clock), ClusterFaults.All },
        { nameof(RareBugs.Commit_before_the_dead_letter), ClusterFaults.All },
        { nameof(RareBugs.Commit_first_for_one_order), ClusterFaults.All },
        { nameof(RareBugs.Missing_await_for_one_order), ClusterFaults.All },
        { nameof(RareBugs.Missing_await_before_an_auto_commit), ClusterFaults.All },
        { nameof(RareBugs.Missing_await_of_a_database_call), ClusterFaults.All },
        { nameof(RareBugs.Two_transactions_for_one_order), ClusterFaults.All },
    };

    /// <summary>Its duration is a figure of docs/reference/figures.md.</summary>
    [LongTheory]
    [InlineData(100)]
    public void The_billing_example_passes(int runs)
    {
        var scenario = new ClusterScenario(typeof(Billing), nameof(Billing.Every_order_is_billed_once))
        {
            Settings = new() { MaxTest = runs },
        };
        Assert.StartsWith($"Ok, passed {runs} runs", scenario.Check());
    }

    /// <summary>In some failed runs each fault prepares the next one, so that none can be removed.</summary>
    [LongTheory]
    [MemberData(nameof(Bugs))]
    public void Two_of_three_searches_shrink_the_bug_to_three_faults(string name, ClusterFaults faults)
    {
        var small = Enumerable.Range(0, 3)
            .Select(one => new ScenarioSettings { Faults = faults, FirstSeed = 1 + (1_000 * (ulong)one) })
            .Where(settings => FindAndReplay(name, settings).ToPlan(name, settings).Faults.Count <= 3);

        Assert.Equal(2, small.Take(2).Count());
    }

    /// <summary>The long test above does the same for all bugs.</summary>
    [Theory]
    [InlineData(nameof(BuggyServices.Commit_before_processing), ClusterFaults.All)]
    [LongData(nameof(BuggyServices.Retry_that_reorders), ClusterFaults.All)]
    [InlineData(nameof(BuggyServices.Null_value), ClusterFaults.All)]
    [LongData(nameof(RareBugs.Missing_await_for_one_order), ClusterFaults.All)]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(string name, ClusterFaults faults) =>
        FindAndReplay(name, new ScenarioSettings { Faults = faults, ShrinkRunsMax = 2 });

    [LongTheory]
    [MemberData(nameof(Bugs))]
    public void Nine_of_ten_searches_find_the_bug_within_30_runs(string name, ClusterFaults faults)
    {
        var settings = new ScenarioSettings { MaxTest = 30, Faults = faults, ShrinkRunsMax = 0 };
        var runs = Enumerable.Range(1, 10)
            .Select(one => Scenario(name, hasBug: true, settings with { FirstSeed = 1_000 * (ulong)one }))
            .Select(static one => Record.Exception(one.Check)?.Message.Split("\nRun ")[1].Split(' ')[0])
            .ToList();
        output.WriteLine($"{name} was found in the runs {string.Join(' ', runs.Select(run => run ?? "-"))}");
        Assert.InRange(runs.Count(static run => run is not null), 9, 10);
    }

    [LongTheory]
    [MemberData(nameof(Bugs))]
    public void The_fixed_service_passes(string name, ClusterFaults faults) =>
        output.WriteLine(
            Scenario(name, hasBug: false, new ScenarioSettings { MaxTest = 500, Faults = faults }).Check());

    /// <summary>Returns the case that replays the failure.</summary>
    private ScenarioCase FindAndReplay(string name, ScenarioSettings settings)
    {
        var found =
            Assert.Throws<ClusterPropertyException>(Scenario(name, hasBug: true, settings).Check).Message;
        output.WriteLine(found);
        Assert.DoesNotContain("Warning", found);

        settings = settings with { Replay = found.Split("Replay = \"")[1].Split('"')[0] };
        var again =
            Assert.Throws<ClusterPropertyException>(Scenario(name, hasBug: true, settings).Check).Message;
        Assert.Equal(
            SourceLines.RemoveFrom(found[found.IndexOf(" Seed ")..]),
            SourceLines.RemoveFrom(again[again.IndexOf(" Seed ")..]));
        Assert.StartsWith("The replayed run passed", Scenario(name, hasBug: false, settings).Check());
        return MarkedCase.Parse(settings.Replay).Case;
    }

    private static ClusterScenario Scenario(string name, bool hasBug, ScenarioSettings settings) =>
        new(typeof(RareBugs).GetMethod(name) is null ? typeof(BuggyServices) : typeof(RareBugs), name)
        {
            ConstructorArguments = [hasBug], Settings = settings with { RuledOut = ["all"] },
        };
}
