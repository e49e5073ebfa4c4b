using System;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Runner.Verifying;

namespace Testbed.Tests.Benchmarks;

/// <summary>The figures of the simulator and the testing packages.</summary>
/// <param name="column">Returns the receiver of a column's figures.</param>
internal sealed class SimulatorFigures(Func<string, FigureSink> column)
{
    private const int SeedCount = 100;

    private static readonly string[] Gaps =
        ["dotnet", "run", "-c", "Release", "--project", "tests/Gaps", "--"];

    public async Task Sweep(NodeProgram program)
    {
        var run = await MeasuredProgram.Run(
            [.. program.Command, "sim", "sweep", "--seeds", $"1..{SeedCount}", "--jobs", "1"]);
        var (report, seconds) = (column(program.Name), run.ProcessorSeconds);
        report("Processor time for a default seed", $"{seconds / SeedCount:F2} s");
        report("Simulated seconds a processor second", $"{run.Numbers(@"simulated=(\d+)")[0] / seconds:F0}");
    }

    public async Task Packages()
    {
        var report = column("Testbed");
        await MeasuredProgram.Run("dotnet", "build", "-c", "Release", "tests/Testing");
        var billing = await Test("The_billing_example_passes");
        report("Processor time for 100 runs of a service test", $"{billing.Numbers(@"used (\d+) s")[0]} s");
        var clusters = await Test("Fifty_clusters");
        var startsMs = clusters.Matches(@"broker\(s\): (\d+)").Select(static it => it[0]).ToList();
        report("First start of a broker in a test's process", $"{startsMs[0]} ms");
        report("Later start of one broker", $"{startsMs[2]} ms");
        report("Later start of three brokers", $"{startsMs[4]} ms");
        report("Start of 50 clusters at the same time", $"{clusters.Numbers(@"clusters: (\d+)")[0]} ms");
    }

    public async Task Coverage()
    {
        var run = await MeasuredProgram.Run([.. Gaps, "coverage", "--seeds", "1200001..1200500"]);
        await Console.Error.WriteLineAsync(run.Text);
        foreach (var row in run.Matches(@"^(?!settings)([a-z ]+?) +\d+ +\d+ +([\d.]+ %)"))
        {
            column("Branches")(row[0], row[1]);
        }
    }

    public async Task Mutants()
    {
        var run = await MeasuredProgram.Run(
            [.. Gaps, "mutants", "--seeds", "1..200", "--count", "200", "--alone", "2", "--sample", "11"]);
        await Console.Error.WriteLineAsync(run.Text);
        foreach (var row in run.Matches(@"^([a-z ]+?) +(\d+) +(\d+) +(\d+) +(\d+) *$"))
        {
            foreach (var (count, verdict) in row[1..].Zip(["Killed", "Survived", "Silent", "Unreached"]))
            {
                column(verdict)(row[0], count);
            }
        }
    }

    private static Task<MeasuredProgram> Test(string name) => MeasuredProgram.Run(
        "dotnet", "test", "-c", "Release", "--no-build", "tests/Testing", "--filter", name,
        "--logger", "console;verbosity=detailed");
}
