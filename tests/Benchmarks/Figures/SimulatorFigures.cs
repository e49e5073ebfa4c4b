using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Benchmarks;

/// <summary>Measures the cost of sweeps and of large simulated clusters, and what sweeps find.</summary>
internal sealed class SimulatorFigures(IReadOnlyList<Product> releases, FigureSheet sheet)
{
    private static readonly string[] Gaps =
        ["dotnet", "run", "-c", "Release", "--project", "tests/Gaps", "--"];

    public async Task Sweep()
    {
        foreach (var release in Turns.Of(releases, Turns.Few))
        {
            var run = await MeasuredProgram.Run(
                [.. release.Program.Command, "sim", "sweep", "--seeds", "1..40", "--jobs", "2"]);
            sheet.Add("Sweep of 40 seeds", release.Name, run.Seconds, "s");
            sheet.Add("Processor time for that sweep", release.Name, run.ProcessorSeconds, "s");
        }
    }

    public async Task Growth()
    {
        var run = await MeasuredProgram.Run(
            "env", "DOTNET_TieredCompilation=0", "dotnet", typeof(Program).Assembly.Location,
            "growth", "100", "25", "200");
        var rows = run.Matches(@"^\d+ brokers, (.+ partitions)|^  (.+?) +(\S+) ms +\S+ ms +(\S+ MB)");
        var column = "";
        foreach (var row in rows)
        {
            if (row[0] != "")
            {
                column = row[0];
            }
            else
            {
                sheet.Set(row[1], column, $"{double.Parse(row[2]) / 1e3:F2} s, {row[3]}");
            }
        }
    }

    public async Task Coverage()
    {
        var run = await MeasuredProgram.Run([.. Gaps, "coverage", "--seeds", "1200001..1200500"]);
        await Console.Error.WriteLineAsync(run.Text);
        foreach (var row in run.Matches(@"^(?!settings)([a-z ]+?) +\d+ +\d+ +([\d.]+ %)"))
        {
            sheet.Set(row[0], "Branches", row[1]);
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
                sheet.Set(row[0], verdict, count);
            }
        }
    }
}
