using System;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>One plan in many orders of its events.</summary>
public sealed class ExploreTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task A_sound_plan_is_run_in_orders_that_differ()
    {
        var run = await Explore(_folder.Save(FailingPlan.Sound(1)), "--runs", "4");
        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.StartsWith("explore ok seed=1 runs=4 orders=4 broken=0 wall=", run.Text);
        Assert.False(Directory.Exists(_folder.PathOf("failures")));
    }

    [Fact]
    public async Task Each_broken_promise_is_saved_as_a_plan_that_breaks_it_again()
    {
        var run = await Explore(_folder.Save(FailingPlan.Of(1)), "--runs", "4", "--json");
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        var lines = run.Lines.Select(static line => JsonElement.Parse(line)).ToList();
        var saved = Directory.GetFiles(_folder.PathOf("failures"));
        Assert.Equal(saved.Length, lines[^1].GetProperty("brokenPromises").GetInt32());
        Assert.Equal(saved.Length + 1, lines.Count);

        var replay = await Invocation.Run("sim", "replay", saved[0]);
        Assert.Equal(ExitCode.Failed, replay.ExitCode);
        Assert.DoesNotContain("differs from the saved run", replay.Text);
    }

    public void Dispose() => _folder.Dispose();

    private Task<Invocation> Explore(string plan, params string[] flags) =>
        Invocation.Run(["explore", plan, "--failures", _folder.PathOf("failures"), .. flags]);
}
