using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Testing.Coyote;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Orders.Coyote;

/// <summary>
/// The second opinion on orders of events; `testbed explore` is the first, and much faster.
/// </summary>
public sealed class CoyoteTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("prioritization")]
    [LongData("probabilistic")]
    [LongData("random")]
    public void A_small_cluster_keeps_its_promises_in_orders_that_Coyote_chooses(string name) =>
        SoundSearch.Run(new CoyoteRun(SmallPlan.Of), name, iterationsUsual: 20);

    [Fact]
    public async Task A_trace_gives_the_same_hash_in_another_process()
    {
        var run = new CoyoteRun(SmallPlan.Of) { FailsAlways = true };
        var path = Path.GetFullPath("replayed.trace");
        await File.WriteAllTextAsync(path, run.Explore(CoyoteRun.Configure(1).WithRandomStrategy()));
        Assert.NotEmpty(run.Plan!.Order!.Picks);

        string[] arguments =
        [
            "test", typeof(CoyoteTests).Assembly.Location, "--logger", "console;verbosity=detailed",
            "--filter", nameof(A_saved_trace_breaks_no_promise_any_more),
        ];
        var start = new ProcessStartInfo("dotnet", arguments);
        start.Environment["COYOTE_TRACE"] = path;
        Assert.Contains($"hash={run.Report!.Hash:x16}", (await ProcessRun.Of(start)).Output);
    }

    [Fact]
    public void What_Coyote_has_chosen_is_a_plan_that_does_the_same()
    {
        var run = new CoyoteRun(SmallPlan.Of);
        run.Explore(CoyoteRun.Configure(iterations: 2).WithRandomStrategy());
        Assert.NotEmpty(run.Plan!.Order!.Picks);
        Assert.Equal(run.Report!.Hash, new PlanRun(PlanText.Read(PlanText.Write(run.Plan))).Run().Hash);
    }

    [Fact]
    public void Coyote_reorders_only_within_the_bounds_of_the_plan()
    {
        var never = new OrderPlan { FromMs = SmallPlan.DurationMs };
        var run = new CoyoteRun(seed => SmallPlan.Of(seed) with { Order = never });
        run.Explore(CoyoteRun.Configure(iterations: 1).WithRandomStrategy());
        Assert.Empty(run.Plan!.Order!.Picks);
    }

    /// <summary>
    /// For as long as a bug is looked at. A changed engine parts from the trace, and Coyote ends the run
    /// there, without a bug: the regression test is a plan with an order, which runs on.
    /// </summary>
    [TraceFact]
    public void A_saved_trace_breaks_no_promise_any_more()
    {
        var run = new CoyoteRun(SmallPlan.Of);
        Assert.False(run.Replay(File.ReadAllText(TraceFactAttribute.Path!)), run.Problem);
        output.WriteLine($"hash={run.Report?.Hash:x16}");
    }
}
