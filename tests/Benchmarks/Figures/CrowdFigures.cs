using System;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Benchmarks;

/// <summary>Reads the figures of the test in which 3,000 connections never log in.</summary>
internal static class CrowdFigures
{
    private const string Times = @"median ([\d.]+) ms, longest (\d+) ms";

    public static async Task Run(Product testbed, FigureSheet sheet)
    {
        await MeasuredProgram.Build("Interop");
        Environment.SetEnvironmentVariable("TESTED_PROGRAM", testbed.Program.Command[0]);
        var run = await MeasuredProgram.Test("Interop", "Crowd_from_one_address");

        // Each kind of crowd has three phases: before it, while it connects, and until it is closed.
        var kinds = run.Matches($@"^ +([^:\n]+): .* (\d+) MB; request {Times}; login {Times}")
            .Chunk(3)
            .ToList();
        Report("none", kinds[0][..1], sheet);
        foreach (var phases in kinds)
        {
            Report(phases[1][0].Split(',')[0], phases[1..], sheet);
        }
    }

    private static void Report(string row, string[][] phases, FigureSheet sheet)
    {
        sheet.Set(row, "Memory of the node", $"{Worst(1):N0} MB");
        sheet.Set(row, "Request of the other client", $"{Worst(2):N1} and {Worst(3):N0} ms");
        sheet.Set(row, "Its new login", $"{Worst(4):N0} and {Worst(5):N0} ms");

        double Worst(int at) => phases.Max(it => double.Parse(it[at]));
    }
}
