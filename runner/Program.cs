using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Reflection;
using System.Threading.Tasks;

namespace Testbed.Runner;

/// <summary>The `testbed` program.</summary>
public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        var script = KafkaNames.OfThisProcess();
        args = script is null ? args : KafkaNames.Expand(script, args);
        BundledAssemblies.LoadSoon(isNode: args is ["start", ..]);
        using var output = Output.Standard();
        output.IsKafkaScript = script is not null;
        return await CommandLine.Run(args, output);
    }
}

/// <summary>Identifies this build of the program.</summary>
internal static class ProgramVersion
{
    private const string SimulatorOnly = "Testbed.SimulatorOnly";

    /// <summary>The version and the commit it was built from, as in 1.0.0+605ab17e.</summary>
    public static string Text { get; } = typeof(Program).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    /// <summary>
    /// True in the native build. Its compiler knows the value and leaves out the other commands.
    /// </summary>
    [FeatureSwitchDefinition(SimulatorOnly)]
    public static bool IsSimulatorOnly => AppContext.TryGetSwitch(SimulatorOnly, out var isOn) && isOn;
}

/// <summary>The command line that starts another instance of this program.</summary>
/// <param name="File">The executable: this program or `dotnet`.</param>
/// <param name="Arguments">The arguments that precede the program's own, such as the path of its DLL.</param>
public sealed record OwnProgram(string File, IReadOnlyList<string> Arguments)
{
    public static OwnProgram Find()
    {
        var library = typeof(Program).Assembly.GetName().Name!;
        var host = Environment.ProcessPath;
        var dll = Path.Combine(AppContext.BaseDirectory, $"{library}.dll");
        // The single-file program may have any name.
        return Path.GetFileNameWithoutExtension(host) == library || BundledAssemblies.IsSingleFile
            ? new OwnProgram(host!, [])
            : new OwnProgram("dotnet", [dll]);
    }
}
