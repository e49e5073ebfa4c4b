using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>
/// Each planted bug has a witness: a plan that shows it at once, and in which nothing breaks without it.
/// </summary>
/// <remarks>
/// A change of the engine may move what a witness relies on. Then a renewal or a search, both with
/// TESTBED_LONG_TESTS=1, leaves another in NewWitnesses beside the assembly; it takes the place of the old
/// one in Witnesses.
/// </remarks>
internal static class WitnessRuns
{
    private const ulong SeedsMax = 400;

    private static readonly Lazy<MutatedAssemblies> Switched = new(static () => new MutatedAssemblies(
        RoomCompiler.Compile(SwitchedSources.Of(PlantedBugs.All.Where(SwitchedSources.CanSwitch)))));

    public static async Task ShowAtOnce(string name, ITestOutputHelper output)
    {
        var bug = PlantedBugs.Find(name);
        var witness = await File.ReadAllTextAsync(bug.Witness);
        // This run also shows that no other bug of the shared assemblies is on.
        Assert.Null(Switched.Value.Call<string?>(Replay, witness, "no bug"));
        var broken = With(bug)(witness) ?? "nothing is broken";
        output.WriteLine(broken);
        Assert.Contains(bug.Promises, id => Shows(broken, id));
    }

    /// <summary>Returns a function that runs a plan's text with the bug, and gives the violation.</summary>
    public static Func<string, string?> With(PlantedBug bug)
    {
        var mutated = SwitchedSources.CanSwitch(bug)
            ? Switched.Value
            : new MutatedAssemblies(RoomCompiler.Compile(MutatedSources.Of(bug)));
        return plan => mutated.Call<string?>(Replay, plan, bug.Name);
    }

    /// <summary>
    /// Often a witness has only lost its luck: with other delays and sizes, and the same faults, it shows the
    /// bug again. That takes seconds where a search takes minutes.
    /// </summary>
    public static async Task Renew(string name, ITestOutputHelper output)
    {
        var bug = PlantedBugs.Find(name);
        var plan = PlanText.Read(await File.ReadAllTextAsync(bug.Witness));
        var replay = With(bug);
        Directory.CreateDirectory(Path.GetDirectoryName(bug.NewWitness)!);
        for (var seed = 1UL; seed <= SeedsMax; seed++)
        {
            var other = PlanText.Write(plan with { Seed = seed });
            if (replay(other) is { } broken && bug.Promises.Any(id => Shows(broken, id))
                && Replay(other, "no bug") is null)
            {
                await File.WriteAllTextAsync(bug.NewWitness, other);
                output.WriteLine($"a witness: {bug.NewWitness}");
                return;
            }
        }
        Assert.Fail($"none of {SeedsMax} seeds shows it");
    }

    private static string? Replay(string witness, string threadName)
    {
        var previous = Thread.CurrentThread.Name;
        Thread.CurrentThread.Name = threadName;
        try
        {
            var violation = new PlanRun(PlanText.Read(witness)).Run().Violation;
            return violation is null ? null : $"broken promise {violation.Promise}";
        }
        finally
        {
            Thread.CurrentThread.Name = previous;
        }
    }

    private static bool Shows(string output, string promise) =>
        output.StartsWith($"broken promise {promise}: ");
}
