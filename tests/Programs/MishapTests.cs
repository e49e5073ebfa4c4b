using System.Linq;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Programs;

/// <summary>The search finds the bugs that need an everyday fault or varied inputs.</summary>
public sealed class MishapTests(ITestOutputHelper output)
{
    private const string Verdict = "The input .* (was lost|is still due|has overtaken)";

    public static TheoryData<string> Ways =>
    [
        "swallowed-exception",
        "failed-lookup",
        "used-up-retries",
        "unchecked-status",
        "cancelled-as-done",
        "unchecked-report",
        "skipped-offset",
        "ended-loop",
        "commit-at-shutdown",
        "never-resumed",
        "retry-queue",
        "counted-offsets",
        "one-mark-for-all-partitions",
    ];

    public static TheoryData<string> SearchedWays =>
        [.. Ways.Cast<string>().Where(static (_, index) => LongTheoryAttribute.IsWanted || index % 4 == 0)];

    [Theory]
    [MemberData(nameof(SearchedWays))]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(string way)
    {
        var found = Failure(way, new() { ShrinkRunsMax = 0 });
        var replay = new ScenarioSettings { Replay = found.Split("Replay = \"")[1].Split('"')[0] };

        Assert.Matches(Verdict, found);
        Assert.Equal(found.Split('\n')[0], Failure(way, replay).Split('\n')[0]);
        Assert.StartsWith("The replayed run passed", MishapRun.Of(way, hasBug: false, replay).Check());
    }

    [Fact]
    public void A_swallowed_exception_is_shrunk_to_one_failed_call()
    {
        var found = Failure("swallowed-exception", new());

        output.WriteLine(found);
        Assert.Contains("The input 1 at orders-0 offset 0 was lost", found);
        Assert.Contains("1 broker, 1 fault.", found);
        Assert.Contains("(insert into orders): failed with SQLite error", found);
    }

    [Fact]
    public void A_pass_names_the_catch_blocks_that_no_run_has_entered()
    {
        var calm = new ScenarioSearch(MishapRun.Of("skipped-offset", hasBug: false, new() { MaxTest = 1 }));
        var rough = new ScenarioSearch(MishapRun.Of("skipped-offset", hasBug: false, new() { MaxTest = 15 }));

        Assert.Matches(@"no run entered the catch block at (\w+\.cs:\d+,? ){5}and 1 more\.", calm.Run());
        Assert.Matches(@"no run entered the catch block at (\w+\.cs:\d+(, |\.)){5}", rough.Run());
        Assert.Contains("Loops.cs", Assert.Single(rough.Tally.Gaps.EnteredCatches));
    }

    /// <summary>The limits are a quarter above the counts, which do not depend on the machine.</summary>
    [Fact]
    public void A_search_stays_within_its_cost()
    {
        var search = new ScenarioSearch(MishapRun.Of("unchecked-report", hasBug: false, new()));

        output.WriteLine($"{search.Run()}\n{search.Tally.Events} events, {search.Tally.Turns} turns");

        Assert.InRange(search.Tally.Events, 1, 1_550_000);
        Assert.InRange(search.Tally.Turns, 1, 25_000);
    }

    [LongTheory]
    [MemberData(nameof(Ways))]
    public void Four_of_five_searches_find_the_bug(string way)
    {
        var found = Enumerable.Range(1, 5)
            .Select(static one => new ScenarioSettings { FirstSeed = 1_000 * (ulong)one, ShrinkRunsMax = 0 })
            .Select(settings => Record.Exception(MishapRun.Of(way, hasBug: true, settings).Check)?.Message)
            .OfType<string>()
            .ToList();

        var runs = found.Select(static one => one.Split("\nRun ")[1].Split(' ')[0]);
        output.WriteLine($"{way} was found in the runs {string.Join(' ', runs)}");
        Assert.All(found, static one => Assert.Matches(Verdict, one));
        Assert.InRange(found.Count, 4, 5);
    }

    [LongTheory]
    [MemberData(nameof(Ways))]
    public void The_corrected_worker_passes(string way) => Assert.StartsWith(
        "Ok, passed 200 runs", MishapRun.Of(way, hasBug: false, new() { MaxTest = 200 }).Check());

    private static string Failure(string way, ScenarioSettings settings) =>
        Assert.Throws<ClusterPropertyException>(MishapRun.Of(way, hasBug: true, settings).Check).Message;
}
