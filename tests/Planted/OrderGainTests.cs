using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Planted;

/// <summary>
/// Measures how soon drawn plans find each planted bug, in time order and with the portfolio of orders. Each
/// test adds a row to order-gain.tsv beside the assembly: the bug, then the first failing seed and the
/// seconds of processor time for both searches.
/// </summary>
public sealed class OrderGainTests
{
    private static readonly TimeSpan ProcessorTimeMax = TimeSpan.FromMinutes(double.Parse(
        Environment.GetEnvironmentVariable("TESTBED_SWEEP_MINUTES") ?? "10", CultureInfo.InvariantCulture));

    [LongTheory]
    [MemberData(nameof(PlantedBugs.Names), MemberType = typeof(PlantedBugs))]
    public async Task Orders_lose_no_bug(string name)
    {
        var bug = PlantedBugs.Find(name);
        using var program = MutatedProgram.Build(bug);
        var inTime = await Search(program, bug, "none");
        var ordered = await Search(program, bug, "all");
        var row = $"{name}\t{inTime.Seed}\t{inTime.Seconds:F0}\t{ordered.Seed}\t{ordered.Seconds:F0}\n";
        await File.AppendAllTextAsync(Path.Combine(AppContext.BaseDirectory, "order-gain.tsv"), row);
        Assert.True(ordered.Seed is not null || inTime.Seed is null, row);
    }

    /// <summary>Runs all seeds in one process, so that other load on the machine does not count.</summary>
    private static async Task<(string? Seed, double Seconds)> Search(
        MutatedProgram program, PlantedBug bug, string orders)
    {
        string[] mode = bug.Mode is { } told ? ["--mode", told.ToString().ToLowerInvariant()] : [];
        var command = program.Command(["sim", "run", "--seed", "1..100000", "--orders", orders, .. mode]);
        command.Environment["DOTNET_TieredCompilation"] = "0";
        using var process = Process.Start(command)!;
        try
        {
            while (process.TotalProcessorTime < ProcessorTimeMax)
            {
                var line = await process.StandardOutput.ReadLineAsync();
                Assert.NotNull(line);
                if (line.Split(' ') is ["seed", var seed, "FAILED", ..])
                {
                    return (seed, process.TotalProcessorTime.TotalSeconds);
                }
            }
            return (null, ProcessorTimeMax.TotalSeconds);
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }
}
