using System;
using System.Linq;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>Coyote controls the real threads of a node. Its seed is fixed, so a failure repeats.</summary>
public sealed class CoyoteThreadTests(ITestOutputHelper output)
{
    private static readonly Lazy<ThreadSearch> Unchanged = new(static () => new ThreadSearch(edit: null));

    public static TheoryData<string> Scenarios => [.. ThreadScenarios.All.Keys];

    public static TheoryData<string> Bugs => [.. PlantedThreadBugs.All.Select(static bug => bug.Name)];

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void The_unchanged_threads_pass(string scenario) => Pass(scenario, runs: 40);

    [LongTheory]
    [MemberData(nameof(Scenarios))]
    public void A_long_search_passes_the_threads(string scenario) => Pass(scenario, ThreadSearch.LongRuns);

    [Theory]
    [MemberData(nameof(Bugs))]
    public void Coyote_finds_a_planted_race_and_its_trace_replays(string name)
    {
        var bug = PlantedThreadBugs.Find(name);
        var search = new ThreadSearch(bug.Edit);

        var (runs, problem, trace) = search.Find(bug.Scenario, ThreadSearch.LongRuns);

        output.WriteLine($"run {runs}: {problem}");
        Assert.StartsWith(bug.Problem, problem);
        Assert.Equal(problem, search.Replay(bug.Scenario, trace));
    }

    [Fact]
    public void A_primitive_that_Coyote_does_not_control_is_refused()
    {
        var error = Assert.Throws<InvalidOperationException>(static () => WithInEachPost(
            "new Lock().Enter(); new CountdownEvent(0).Wait(); _ = new CancellationTokenSource(1);"));

        Assert.Contains("Lock.Enter()", error.Message);
        Assert.Contains("CountdownEvent.Wait()", error.Message);
        Assert.Contains("CancellationTokenSource..ctor(Int32)", error.Message);
    }

    [Fact]
    public void A_task_that_a_library_starts_fails_the_run()
    {
        var search =
            WithInEachPost("_ = new System.IO.Pipelines.Pipe().Reader.CopyToAsync(System.IO.Stream.Null);");

        Assert.Contains("not intercepted and controlled", search.Find("posts", runsMax: 1).Problem);
    }

    private static ThreadSearch WithInEachPost(string statements) =>
        new(new("net/Host/Inbox.cs", "_items.Enqueue(item);", $"{statements} _items.Enqueue(item);"));

    private static void Pass(string scenario, uint runs)
    {
        var found = Unchanged.Value.Find(scenario, runs);
        Assert.True(found.Problem is null, $"run {found.Runs}: {found.Problem}");
        Assert.Equal(runs, (uint)found.Runs);
    }
}
