using System.CommandLine;
using System.CommandLine.Parsing;

namespace Testbed.Runner.Sim;

/// <summary>The --trace flag of `sim run` and `sim replay`.</summary>
internal static class TraceFlag
{
    public static Option<bool> New() => new("--trace") { Description = "Prints one line for each event." };

    public static void Check(CommandResult result, Option<bool> trace, Option<bool> json)
    {
        if (result.GetValue(trace) && result.GetValue(json))
        {
            result.AddError("--trace does not go with --json: the lines of a trace are no JSON.");
        }
    }
}
