using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Planted;

/// <summary>The `testbed` program with a planted bug, in a temporary folder that goes with it.</summary>
internal sealed class MutatedProgram : IDisposable
{
    private const string BugVariable = "TESTBED_PLANTED_BUG";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(60);

    private MutatedProgram(string folder) => Folder = folder;

    public string Folder { get; }

    /// <summary>The name of the bug that <see cref="Run"/> turns on in a program with several.</summary>
    public string ActiveBug { get; set; } = "";

    /// <summary>Builds a program with several bugs, whose edits must replace whole expressions.</summary>
    public static MutatedProgram BuildSwitched(IEnumerable<PlantedBug> bugs)
    {
        var edits = bugs.SelectMany(static bug => bug.Edits.Select(edit => edit with
        {
            After = $"(System.Environment.GetEnvironmentVariable(\"{BugVariable}\") == \"{bug.Name}\""
                + $" ? {edit.After} : {edit.Before})",
        }));
        return Build(new PlantedBug("switched", [], [.. edits]));
    }

    public static MutatedProgram Build(PlantedBug bug)
    {
        var program = new MutatedProgram(Directory.CreateTempSubdirectory($"testbed-{bug.Name}-").FullName);
        foreach (var file in Directory.EnumerateFiles(AppContext.BaseDirectory))
        {
            File.Copy(file, Path.Combine(program.Folder, Path.GetFileName(file)));
        }
        MutatedSources.Compile(bug.Edits, program.Folder);
        return program;
    }

    /// <summary>A command of the program, with its standard output redirected.</summary>
    public ProcessStartInfo Command(params string[] arguments) =>
        new("dotnet", [Path.Combine(Folder, "testbed.dll"), .. arguments])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
            WorkingDirectory = Folder,
        };

    /// <summary>Runs a command to its end.</summary>
    public async Task<(int ExitCode, string Output)> Run(params string[] arguments)
    {
        var command = Command(arguments);
        command.Environment[BugVariable] = ActiveBug;
        if (arguments is ["sim", "replay", ..])
        {
            command.Environment["DOTNET_TC_CallCounting"] = "0";    // too short to gain from optimized code
        }
        using var process = Process.Start(command)!;
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync().WaitAsync(Limit);
            await process.WaitForExitAsync().WaitAsync(Limit);
            return (process.ExitCode, output);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill();
            }
        }
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
