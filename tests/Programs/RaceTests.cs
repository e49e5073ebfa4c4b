using System.Linq;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Programs;

/// <summary>The search finds races between the threads of a program, and tells them.</summary>
public sealed class RaceTests(ITestOutputHelper output)
{
    public static TheoryData<string, string> Verdicts => new()
    {
        { "swapped-buffer", "used one List at the same time" },
        { "copy-then-clear", "was lost" },
        { "check-then-add", "was lost" },
        { "counter", "was lost" },
        { "property", "was lost" },
        { "element", "was lost" },
        { "struct", "was lost" },
        { "constructor", "was lost" },
        { "cache-factory", "was lost" },
        { "shared-context", "used one DbContext at the same time" },
        { "shared-builder", "was lost" },
        { "shared-hash", "used one HashAlgorithm at the same time" },
        { "watermark", "was lost" },
        { "watermark-and-crash", "was lost" },
        { "missed-signal", "was lost" },
        { "track-after-dispatch", "Queue empty" },
        { "lock-order", "10 minutes after the last fault" },
        { "web", "Duplicate item" },
    };

    public static TheoryData<string> Ways => [.. Verdicts.Select(static row => (string)row[0])];

    [Theory]
    [MemberData(nameof(Verdicts))]
    public void The_race_is_found_and_its_replay_passes_after_the_fix(string way, string verdict)
    {
        var found = RivalryRun.Failure(way, new() { ShrinkRunsMax = 0 });
        var replay = RivalryRun.ReplayOf(found);

        Assert.Contains(verdict, found.Split('\n')[0]);
        Assert.Contains("held-thread", replay.Replay);
        Assert.Equal(found.Split('\n')[0], RivalryRun.Failure(way, replay).Split('\n')[0]);
        Assert.StartsWith("The replayed run passed", RivalryRun.Of(way, hasBug: false, replay).Check());
    }

    [Fact]
    public void A_race_is_shrunk_to_one_hold_whose_story_names_both_threads()
    {
        const string Place = @"Count in Counters\.NumberRows \(Counters\.cs:\d+\)";

        var found = RivalryRun.Failure("property", new());

        output.WriteLine(found);
        Assert.Contains("0 faults, 1 hold of a thread.", found);
        Assert.Matches($"thread 1 of worker read {Place}\n.*was held just before it wrote {Place}", found);
        Assert.Matches($"thread 2 of worker .*\n.*thread 2 of worker meanwhile read {Place}", found);
        Assert.Contains("thread 1 of worker went on, and wrote Count", found);
    }

    [Fact]
    public void A_race_that_needs_a_kill_keeps_it()
    {
        var found = RivalryRun.Failure("watermark-and-crash", new());

        output.WriteLine(found);
        Assert.Contains("1 fault, 1 hold of a thread.", found);
        Assert.Matches("(?s)was held just before.*worker was killed", found);
    }

    [Fact]
    public void A_deadlock_is_named() =>
        Assert.Contains(
            "worker is in a deadlock", RivalryRun.Failure("lock-order", new() { ShrinkRunsMax = 0 }));

    [Fact]
    public void A_service_with_one_thread_gets_no_further_run() => Assert.Contains(
        "no run paused a thread",
        RivalryRun.Of("single-thread", hasBug: false, new() { MaxTest = 6 }).Check());

    [Fact]
    public void A_budget_of_zero_turns_the_search_off() => Assert.DoesNotContain(
        "race", RivalryRun.Of("counter", hasBug: true, new() { MaxTest = 6, RaceRunsMax = 0 }).Check());

    [Fact]
    public void A_pass_names_the_pairs_that_its_budget_has_left_out()
    {
        var summary =
            RivalryRun.Of("harmless", hasBug: false, new() { MaxTest = 4, RaceRunsMax = 1 }).Check();

        Assert.Contains("\n1 further run held threads", summary);
        Assert.Matches(
            @"no run tried a race of Harmless\.\w+ \(Harmless\.cs:\d+\) with .*RaceRunsMax", summary);
    }

    [Theory]
    [InlineData("Rival*")]
    [InlineData("Counters")]
    [InlineData("Counters.NumberRows")]
    public void Excluded_code_is_not_held_and_an_unknown_name_gets_a_warning(string name)
    {
        var settings = new ScenarioSettings { MaxTest = 4, NoHoldsIn = [name, "Count"] };

        var summary = RivalryRun.Of("counter", hasBug: true, settings).Check();

        Assert.Contains("Warning: NoHoldsIn has \"Count\"", summary);
        Assert.DoesNotContain($"\"{name}\"", summary);
    }

    [Fact]
    public void A_replay_warns_of_a_hold_whose_access_is_gone() => Assert.Contains(
        "A thread was not held",
        RivalryRun.Of(
            "counter", hasBug: true, new() { Replay = "1:1:t::5:l:held-thread,0,1,1,0,0" }).Check());

    [Fact]
    public void Learning_does_not_change_a_run()
    {
        var (scenario, one) = (RivalryRun.Of("harmless", false, new()), ScenarioCase.Parse("4:1:o:*:30:l:s"));
        var pairs = new SeenPairs();

        var observed = Trial.Of(scenario, one, run => run.Holds.Pairs = pairs);

        Assert.NotEmpty(pairs.All);
        Assert.Equal(Trial.Of(scenario, one).Hash, observed.Hash);
    }

    [LongTheory]
    [MemberData(nameof(Verdicts))]
    public void Four_of_five_searches_find_the_race(string way, string verdict)
    {
        var found = Enumerable.Range(1, 5)
            .Select(static one => new ScenarioSettings { FirstSeed = 1_000 * (ulong)one, ShrinkRunsMax = 0 })
            .Select(settings => Record.Exception(RivalryRun.Of(way, hasBug: true, settings).Check)?.Message)
            .OfType<string>()
            .ToList();

        Assert.All(found, one => Assert.Contains(verdict, one));
        Assert.InRange(found.Count, 4, 5);
    }

    [LongTheory]
    [MemberData(nameof(Ways))]
    public void The_corrected_worker_passes(string way) => Assert.StartsWith(
        "Ok, passed 200 runs", RivalryRun.Of(way, hasBug: false, new() { MaxTest = 200 }).Check());
}
