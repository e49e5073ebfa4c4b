using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Runner;
using Testbed.Runner.Commands.Sim;
using Testbed.Sim;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>
/// The fifth fence: the same seeds in two processes that differ in processor count and compilation. Runs
/// within one process cannot see what depends on the process: hash codes of strings, for one.
/// </summary>
public sealed class DeterminismTests
{
    /// <summary>
    /// Simulated seconds in which clients work; sweeps by hand take the lengths that seeds draw.
    /// </summary>
    private const int Seconds = 3;

    /// <summary>How often one plan runs while the process is busy with other tests.</summary>
    private static readonly int RunsAmongOthers = LongTheoryAttribute.IsWanted ? 20 : 3;

    [Fact]
    public async Task Runs_are_the_same_in_every_process()
    {
        var seeds = LongTheoryAttribute.IsWanted ? 50 : 2;
        var one = Hashes(seeds, processors: "1", tiered: "0");
        var other = Hashes(seeds, processors: "8", tiered: "1");
        await Task.WhenAll(one, other);

        Assert.Equal(seeds, (await one).Count);
        Assert.Equal(await one, await other);
    }

    /// <summary>Other tests run at the same time. Whatever a run shared with them would show here.</summary>
    [Fact]
    public void Runs_are_the_same_whatever_else_the_process_does()
    {
        var (hash, lines) = Trace(seed: 1);
        for (var count = 1; count < RunsAmongOthers; count++)
        {
            var (otherHash, otherLines) = Trace(seed: 1);
            if (otherHash != hash)
            {
                var parted = lines.Zip(otherLines).TakeWhile(pair => pair.First == pair.Second).Count();
                Assert.Fail(
                    $"run {count} parts from the first behind line {parted}:\n"
                    + $"{string.Join('\n', lines.Skip(parted).Take(3))}\n  and now\n"
                    + string.Join('\n', otherLines.Skip(parted).Take(3)));
            }
        }
    }

    private static (ulong Hash, List<string> Lines) Trace(ulong seed)
    {
        var run = new PlanRun(new PlanRecipe { DurationMs = 1_000 * Seconds }.Draw(seed));
        var lines = new List<string>();
        run.World.Trace.ReadLines(lines.Add, TraceDetail.Events);
        new SimulationGuard(isAloneInProcess: false).Run(run.Run);
        return (run.World.Trace.Hash.Value, lines);
    }

    /// <summary>One line a seed, without the time it took.</summary>
    private static async Task<List<string>> Hashes(int seeds, string processors, string tiered)
    {
        var program = Path.Combine(
            AppContext.BaseDirectory, typeof(Program).Assembly.GetName().Name + ".dll");
        string[] arguments = [program, "sim", "run", "--seeds", $"1..{seeds}", "--seconds", $"{Seconds}"];
        var start = new ProcessStartInfo("dotnet", arguments);
        start.Environment["DOTNET_PROCESSOR_COUNT"] = processors;
        start.Environment["DOTNET_TieredCompilation"] = tiered;
        start.Environment["DOTNET_TC_CallCountingDelayMs"] = "0";    // optimizes hot methods early
        var output = (await ProcessRun.Of(start)).Succeeded();
        return
        [
            .. output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(" wall=")[0]),
        ];
    }
}
