using System;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.IO;
using System.Linq;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Flags;
using Testbed.Sim.Formats;
using Testbed.Sim.Plans;

namespace Testbed.Runner.Commands.Sim;

/// <summary>Reads and writes simulation plan files, both handwritten plans and saved failures.</summary>
internal static class PlanFile
{
    /// <summary>Returns the command that runs the file, for the user to paste into a shell.</summary>
    public static string ReplayCommand(string path) => $"testbed sim replay {ShellWord.Of(path)}";

    /// <summary>Creates the file argument for commands that run a plan.</summary>
    public static Argument<string> NewArgument()
    {
        var path = new Argument<string>("plan")
        {
            Description = "A plan, or a failure that a sweep has saved.",
        };
        path.Validators.Add(PathCheck.Of(Validate));
        return path;
    }

    /// <exception cref="CommandException">The file is unreadable or is not a valid plan.</exception>
    public static Plan Read(string path)
    {
        try
        {
            var text = WholeInput.ReadText(path);
            return UndecodedText.InCode(text) is { } mistake
                ? throw new IOException(mistake)
                : PlanText.Read(text);
        }
        catch (Exception error) when (error is PlanException or IOException or UnauthorizedAccessException)
        {
            throw CommandException.NothingRun($"{path}: {error.Message}");
        }
    }

    /// <summary>Returns the paths of a directory's plans, in the order of their names.</summary>
    /// <exception cref="CommandException">The directory is unreadable or has no plans.</exception>
    public static List<string> List(string folder)
    {
        try
        {
            var paths = Directory.GetFiles(folder, "*.json").Order(StringComparer.Ordinal).ToList();
            return paths.Count > 0 ? paths : throw CommandException.NothingRun(
                $"'{folder}' has no *.json file: `testbed sim plan --seed 7 -o plan.json` writes one.");
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw CommandException.NothingRun($"'{folder}' is not a readable directory: {error.Message}");
        }
    }

    /// <summary>Prevents a command from overwriting its input plan.</summary>
    /// <exception cref="CommandException">--output names the input plan.</exception>
    public static void CheckIsOther(string output, string path)
    {
        if (Path.GetFullPath(output) == Path.GetFullPath(path))
        {
            throw CommandException.NothingRun($"--output '{output}' is the plan itself; name another file.");
        }
    }

    public static void Write(string path, Plan plan) => WriteText(path, PlanText.Write(plan));

    /// <exception cref="CommandException">The file cannot be written.</exception>
    public static void WriteText(string path, string text)
    {
        try
        {
            File.WriteAllText(path, text);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw CommandException.NothingRun($"'{path}' cannot be written: {error.Message}");
        }
    }

    private static void Validate(ArgumentResult result)
    {
        var path = result.GetValueOrDefault<string>();
        if (!File.Exists(path))
        {
            result.AddError(
                $"there is no file '{path}': `testbed sim plan --seed 7 -o plan.json` writes one.");
        }
    }
}
