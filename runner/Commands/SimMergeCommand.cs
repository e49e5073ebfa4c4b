using System.CommandLine;
using Testbed.Runner.Sim.Sweeping;

namespace Testbed.Runner.Commands;

/// <summary>`testbed sim merge`: combines the summaries of several sweeps into one verdict.</summary>
internal static class SimMergeCommand
{
    public static Command Build(Output output)
    {
        var files = new Argument<string[]>("files")
        {
            Description = "What `testbed sim sweep --json` has printed, one sweep or more in each file.",
            Arity = ArgumentArity.OneOrMore,
        };
        var json = new Option<bool>("--json")
        {
            Description = "Prints the summary as a JSON object, which can be merged again.",
        };
        var command = new Command(
            "merge",
            "Sums up sweeps of different seeds as if they were one. Exit code 1 when a seed failed, or a "
                + "rare branch was not reached that all of them together should have reached.")
        {
            files,
            json,
        };
        command.SetAction(parsed =>
            Merge(output, parsed.GetRequiredValue(files), parsed.GetValue(json)));
        return command;
    }

    private static int Merge(Output output, string[] files, bool isJson)
    {
        var report = SweepMerge.Read(files);
        if (!isJson)
        {
            output.WriteLine($"seeds {string.Join(", ", report.Ranges)}");
        }
        return SweepSummary.Print(output, report, isJson);
    }
}
