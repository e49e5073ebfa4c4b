using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Sim.Plans;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>The page that `sim show` writes, read back.</summary>
public sealed class SimShowTests
{
    [Fact]
    public async Task The_page_has_the_run_of_the_seed()
    {
        using var folder = new PageFolder();
        var shown = await folder.Show("--seed 1 --seconds 3");
        var run = await Invocation.Run("sim run --seed 1 --seconds 3 --json".Split(' '));
        var verdict = JsonElement.Parse(run.Text);

        var data = shown.Data;
        Assert.Equal("1", data.GetProperty("seed").GetString());
        Assert.Equal(verdict.GetProperty("hash").GetString(), data.GetProperty("hash").GetString());
        Assert.Equal(JsonValueKind.Null, data.GetProperty("violation").ValueKind);
        Assert.Equal("testbed sim run --seed 1 --seconds 3", data.GetProperty("replay").GetString());
        Assert.Matches(@"^every promise held\n/.*/run\.html  \d+\.\d MB, \d+ events\n$", shown.Run.Text);
    }

    [Fact]
    public async Task Columns_are_complete_and_refer_to_what_is_there()
    {
        using var folder = new PageFolder();
        var data = (await folder.Show("--seed 1")).Data;
        var events = data.GetProperty("events");
        var shapes = data.GetProperty("shapes");
        var shapeOf = Column(events, "shape");
        foreach (var name in new[] { "deltaSteps", "deltaTicks", "node", "partition" })
        {
            Assert.Equal(shapeOf.Length, Column(events, name).Length);
        }
        Assert.Equal(
            shapeOf.Sum(shape => shapes[(int)shape].GetProperty("fields").GetArrayLength()),
            Column(events, "values").Length);
        Assert.InRange(
            Column(events, "partition").Max(), 0, data.GetProperty("partitions").GetArrayLength() - 1);
        var endTicks = data.GetProperty("endTicks").GetInt64();
        Assert.InRange(Column(events, "deltaTicks").Sum(), 40_000_000, endTicks);

        var messages = data.GetProperty("messages");
        var produce = messages.GetProperty("apis").EnumerateArray().Select(api => api.GetString()).ToList()
            .IndexOf("Produce");
        Assert.True(Column(messages, "api").Count(api => api == produce) > 200);
    }

    [Fact]
    public async Task A_plan_that_breaks_a_promise_is_shown_with_it()
    {
        using var folder = new PageFolder();
        var shown = await folder.Show(folder.Write(BrokenPlans.LyingSync(brokenAtMs: 4_000)));

        var violation = shown.Data.GetProperty("violation");
        Assert.StartsWith("broken promise ", shown.Run.Text);
        Assert.Contains(violation.GetProperty("words").GetString()!, shown.Run.Text);
        Assert.Equal(1, violation.GetProperty("node").GetInt32());
        var faults = shown.Data.GetProperty("faults").EnumerateArray()
            .Select(fault => fault.GetProperty("kind").GetString());
        Assert.Contains("lying-sync", faults);
    }

    [Fact]
    public async Task A_saved_failure_that_no_longer_fails_is_told()
    {
        using var folder = new PageFolder();
        var saved = new PlanOutcome { Promise = "V1", Words = "nodes start", Program = "1.0.0" };
        var plan = folder.Write(FailingPlan.Sound(1) with { Outcome = saved });
        var shown = await folder.Show(plan);
        Assert.Equal("every promise held", shown.Run.Lines[0]);
        Assert.Equal(
            $"differs from the saved run (broken V1): see `testbed sim replay {plan}` for details",
            shown.Run.Lines[1]);
    }

    [Fact]
    public async Task A_deleted_partition_is_not_taken_for_one_whose_node_is_down()
    {
        using var folder = new PageFolder();
        var plan = FailingPlan.Sound(1);
        var life = new TopicLifePlan { Id = 301, Topic = "passing", RecordsMax = 5 };
        var shown = await folder.Show(folder.Write(plan with
        {
            Topics = [.. plan.Topics, new TopicPlan { Name = life.Topic }],
            Clients = [.. plan.Clients, life],
        }));

        var changes = shown.Data.GetProperty("changes");
        var roles = changes.GetProperty("roles").EnumerateArray().Select(role => role.GetString()).ToList();
        var names = shown.Data.GetProperty("partitions").EnumerateArray().Select(name => name.GetString());
        var shownRoles = Column(changes, "partition").Zip(Column(changes, "role"))
            .Select(change => (names.ElementAt((int)change.First), roles[(int)change.Second])).ToList();
        Assert.Contains(("passing-0", "deleted"), shownRoles);
        Assert.Contains(("history-0", "down"), shownRoles);
        Assert.DoesNotContain(("history-0", "deleted"), shownRoles);
    }

    [Fact]
    public async Task A_page_is_named_after_its_plan_when_nothing_else_is_said()
    {
        using var folder = new PageFolder();
        var plan = folder.Write(BrokenPlans.LyingSync(brokenAtMs: 4_000));
        var run = await Invocation.Run("sim", "show", plan);
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.True(File.Exists(Path.ChangeExtension(plan, ".html")));
    }

    [Fact]
    public async Task The_page_asks_for_nothing_else()
    {
        using var folder = new PageFolder();
        var page = (await folder.Show("--seed 3")).Page;
        Assert.DoesNotMatch(@"https?://|@import|url\(|src=|<link(?! rel=""icon"" href=""data:,"")", page);
        Assert.DoesNotContain("/* script */", page);
        Assert.DoesNotContain("/* style */", page);
    }

    [Theory]
    [InlineData("--seed 3 -o /proc/no/run.html", ExitCode.Usage, "'/proc/no/run.html' cannot be written: ")]
    [InlineData("/proc/no/plan.json", ExitCode.Usage, "/proc/no/plan.json")]
    [InlineData("", ExitCode.Usage, "give either a plan file or --seed.")]
    [InlineData("plan.json --seed 3", ExitCode.Usage, "give either a plan file or --seed.")]
    [InlineData("plan.json --seconds 5", ExitCode.Usage, "--seconds goes with --seed only.")]
    [InlineData("plan.json --mode edge", ExitCode.Usage, "--mode goes with --seed only.")]
    public async Task What_cannot_be_shown_is_told_in_a_line(string flags, int exitCode, string words)
    {
        var run = await Invocation.Run($"sim show {flags}".TrimEnd().Split(' '));
        Assert.Equal(exitCode, run.ExitCode);
        Assert.StartsWith("testbed sim show: ", run.Error);
        Assert.Contains(words, run.Error);
    }

    private static long[] Column(JsonElement table, string name) =>
        table.GetProperty(name).EnumerateArray().Select(value => value.GetInt64()).ToArray();
}
