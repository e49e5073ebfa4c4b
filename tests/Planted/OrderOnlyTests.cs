using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>Checks that each of <see cref="PlantedOrderBugs"/> needs a changed order of events.</summary>
public sealed class OrderOnlyTests(ITestOutputHelper output)
{
    private const int Orders = 24;
    private const int Seeds = 1_000;
    private const long DrawnPostDelayTicksMax = 20_000;

    [LongTheory]
    [MemberData(nameof(PlantedOrderBugs.Names), MemberType = typeof(PlantedOrderBugs))]
    public async Task Exploring_finds_a_bug_that_time_order_misses(string name)
    {
        var bug = PlantedBugs.Find(name);
        using var program = MutatedProgram.Build(bug);

        // The command replaces the strategy and the seed of the witness's order.
        var explored = await program.Run("explore", bug.Witness, "--runs", $"{Orders}");
        output.WriteLine(explored.Output);
        Assert.Equal(1, explored.ExitCode);
        Assert.Contains(bug.Promises, id => explored.Output.Contains($"broken promise {id}: "));

        // The witness must fail here too, otherwise the runs in time order might use the unchanged engine.
        var mutated = new MutatedAssemblies(program.Assemblies);
        var witness = await File.ReadAllTextAsync(bug.Witness);
        Assert.Contains(mutated.Call<string?>(Replay, witness), bug.Promises);
        Assert.Null(WitnessRuns.Copy.RunWithoutBug(witness));
        Assert.Empty(mutated.Call<string[]>(FailuresInTimeOrder, witness, Seeds));
    }

    private static string? Replay(string witness) =>
        new PlanRun(PlanText.Read(witness)).Run().Violation?.Promise.Id;

    /// <summary>Runs each seed twice: as the witness is, and with delayed posts as in drawn plans.</summary>
    private static string[] FailuresInTimeOrder(string witness, int seeds)
    {
        var plan = PlanText.Read(witness) with { Order = null };
        var failures =
            from seed in Enumerable.Range(1, seeds)
            from ticks in new[] { plan.PostDelayTicksMax, DrawnPostDelayTicksMax * seed / seeds }
            let report = new PlanRun(plan with { Seed = (ulong)seed, PostDelayTicksMax = ticks }).Run()
            where report.Violation is not null
            select $"postDelayTicksMax={ticks} {report}";
        return [.. failures];
    }
}
