using System;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>What `sim replay` prints of plans and saved failures.</summary>
public sealed class SimReplayTests : IDisposable
{
    private const string Segment = "history-0/00000000000000000000.log";

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task A_broken_promise_is_told_and_the_verdict_comes_last()
    {
        var path = _folder.Save(FailingPlan.Of(1));
        var run = await Invocation.Run("sim", "replay", path);

        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Error));
        Assert.Equal(5, run.Lines.Length);
        Assert.Matches("^broken promise .+: .{10,}", run.Lines[0]);
        Assert.Matches(@"^  by (node \d+|the world) at \d+\.\d{6} s of virtual time$", run.Lines[1]);
        Assert.Equal($"  again: testbed sim replay {path} --trace", run.Lines[2]);
        Assert.Equal("  kind: lost or wrong data", run.Lines[3]);
        Assert.StartsWith("seed 1 FAILED events=", run.Lines[4]);

        var traced = await Invocation.Run(run.Lines[2].Split("testbed ")[1].Split(' '));
        Assert.True(traced.Lines.Length > 1_000, $"{traced.Lines.Length} lines");
        Assert.Equal(WithoutWall(run.Lines), WithoutWall(traced.Lines[^5..]));
    }

    [Theory]
    [InlineData("\"no-such-event\"", true)]
    [InlineData("null", false)]
    public async Task A_fault_whose_moment_never_comes_gets_a_warning(string name, bool isMissed)
    {
        var plan = PlanText.Read($$"""
            {"version": 1, "seed": 1, "durationMs": 2000, "nodes": [{"id": 1}],
             "topics": [{"name": "t"}], "clients": [{"kind": "producer", "id": 101, "topic": "t"}],
             "faults": [{"kind": "at-event", "id": 7, "atMs": 500, "source": "state", "event": {{name}},
                         "oneIn": 1, "effect": "pause", "hitsPeer": false, "afterUs": 0, "forMs": 10}]}
            """);
        var run = await Invocation.Run("sim", "replay", _folder.Save(plan));

        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.Equal(isMissed, run.Error.Contains("fault 7 (at-event) did not happen"));
    }

    [Fact]
    public async Task JSON_says_the_same()
    {
        var path = _folder.Save(FailingPlan.Of(1));
        var told = (await Invocation.Run("sim", "replay", path)).Lines;
        var run = await Invocation.Run("sim", "replay", path, "--json");

        Assert.Equal((ExitCode.Failed, 1), (run.ExitCode, run.Lines.Length));
        var json = JsonElement.Parse(run.Text);
        Assert.False(json.GetProperty("ok").GetBoolean());
        var promise = $"{json.GetProperty("promise")}: {json.GetProperty("violation").GetString()}";
        Assert.Equal(told[0], $"broken promise {promise}");
        Assert.Equal("lost or wrong data", json.GetProperty("kind").GetString());
        Assert.Equal(told[2], $"  again: {json.GetProperty("replay").GetString()}");
        Assert.Contains($"events={json.GetProperty("events")} hash={json.GetProperty("hash")} ", told[4]);
        Assert.InRange(json.GetProperty("timeSeconds").GetDouble(), 1, 3);
    }

    [Fact]
    public async Task A_run_can_be_stopped_to_look_at_a_node()
    {
        var path = _folder.Save(FailingPlan.Sound(1));
        var run = await Invocation.Run("sim", "replay", path, "--until", "1.25", "--state", "1");
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.Equal("node 1 at 1.250000 s: up, incarnation 1, wall clock off by 0 ms", run.Lines[0]);
        Assert.Contains(run.Lines, static line => line.Contains("  history-0  leader"));
        Assert.Contains(run.Lines, static line => line.Contains(Segment));
        Assert.StartsWith("seed 1 stopped events=", run.Lines[^1]);

        run = await Invocation.Run("sim", "replay", path, "--until", "1.55", "--state", "1", "--json");
        var state = JsonElement.Parse(run.Lines[0]);
        Assert.Equal("without power", state.GetProperty("condition").GetString());
        Assert.Empty(state.GetProperty("partitions").EnumerateArray());
        var log = state.GetProperty("files").EnumerateArray()
            .First(static file => file.GetProperty("path").GetString() == Segment);
        Assert.Equal(log.GetProperty("bytes").GetInt64(), log.GetProperty("durableBytes").GetInt64());

        run = await Invocation.Run("sim", "replay", path, "--until", "1", "--state", "7");
        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains("the run has no node 7: there are 1, 101, 201", run.Error);
    }

    [Theory]
    [InlineData("1.25")]
    [InlineData("2.05")]
    public void A_run_that_is_stopped_has_done_what_a_whole_one_does_by_then(string seconds)
    {
        var until = new Testbed.Foundation.Instant(0)
            .PlusMs((long)(decimal.Parse(seconds, CultureInfo.InvariantCulture) * 1_000));
        var (part, whole) = (new PlanRun(FailingPlan.Sound(1)), new PlanRun(FailingPlan.Sound(1)));
        part.RunUntil(until);
        var events = 0L;
        whole.World.At(until, () => events = whole.World.EventCount);
        whole.Run();

        Assert.Equal(until, part.World.Now);
        Assert.InRange(events, part.World.EventCount, part.World.EventCount + 1);
    }

    [Fact]
    public async Task A_failure_that_happens_as_it_was_saved_is_told_like_any_other()
    {
        var run = new PlanRun(FailingPlan.Of(1));
        run.Run();
        var saved = FailingPlan.Of(1) with { Outcome = PlanOutcome.Of(run.World, "1.0.0") };
        var replay = await Invocation.Run("sim", "replay", _folder.Save(saved));
        Assert.Equal((ExitCode.Failed, 5), (replay.ExitCode, replay.Lines.Length));
    }

    [LongFact]
    public async Task Where_the_program_has_changed_since_the_failure_was_saved_it_says_so()
    {
        var run = new PlanRun(FailingPlan.Of(1));
        run.Run();
        var saved = PlanOutcome.Of(run.World, "1.0.0+then");
        var replay = await Invocation.Run(
            "sim", "replay", _folder.Save(FailingPlan.Sound(1) with { Outcome = saved }));

        Assert.Equal(ExitCode.Ok, replay.ExitCode);
        Assert.Equal(3, replay.Lines.Length);
        var start = $"differs from the saved run (broken {saved.Promise}): it diverges within events ";
        Assert.StartsWith(start, replay.Lines[0]);
        var events = replay.Lines[0][start.Length..].Split("..");
        Assert.InRange(int.Parse(events[1]) - int.Parse(events[0]), 1, 512);
        Assert.Contains("the program has changed, or the plan: saved by 1.0.0+then", replay.Lines[1]);
        Assert.StartsWith("seed 1 ok ", replay.Lines[2]);
    }

    [Fact]
    public async Task Where_a_process_had_died_and_now_the_run_ends_it_says_so()
    {
        var saved = new PlanOutcome { Promise = "run-ends", Words = "it died", Program = "1.0.0+then" };
        var path = _folder.Save(FailingPlan.Sound(1) with { Outcome = saved });
        var replay = await Invocation.Run("sim", "replay", path);

        Assert.Equal((ExitCode.Ok, 3), (replay.ExitCode, replay.Lines.Length));
        Assert.Equal(
            "differs from the saved run (broken run-ends): this time the run completed", replay.Lines[0]);
        Assert.StartsWith("  saved by 1.0.0+then, this is ", replay.Lines[1]);
        Assert.StartsWith("seed 1 ok ", replay.Lines[2]);

        var part = await Invocation.Run("sim", "replay", path, "--until", "1");
        Assert.StartsWith("seed 1 stopped ", part.Lines[0]);
    }

    public void Dispose() => _folder.Dispose();

    private static string[] WithoutWall(string[] lines) =>
        Array.ConvertAll(lines, static line => line.Split(" wall=")[0]);
}
