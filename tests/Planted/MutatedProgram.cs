using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Planted;

/// <summary>The `testbed` program with a planted bug, in a temporary folder that goes with it.</summary>
internal sealed class MutatedProgram : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(60);

    private MutatedProgram(PlantedBug bug)
    {
        Assemblies = RoomCompiler.Compile(MutatedSources.Of(bug));
        Folder = Directory.CreateTempSubdirectory($"testbed-{bug.Name}-").FullName;
    }

    /// <summary>The changed assemblies, by name.</summary>
    public IReadOnlyDictionary<string, byte[]> Assemblies { get; }

    public string Folder { get; }

    public static MutatedProgram Build(PlantedBug bug)
    {
        var program = new MutatedProgram(bug);
        foreach (var file in Directory.EnumerateFiles(AppContext.BaseDirectory))
        {
            File.Copy(file, Path.Combine(program.Folder, Path.GetFileName(file)));
        }
        foreach (var (name, bytes) in program.Assemblies)
        {
            File.WriteAllBytes(Path.Combine(program.Folder, $"{name}.dll"), bytes);
        }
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
