using System.Reflection;

namespace Testbed.Runner;

/// <summary>Identifies this build of the program.</summary>
internal static class ProgramVersion
{
    /// <summary>The version and the commit it was built from, as in 1.0.0+605ab17e.</summary>
    public static string Text { get; } = typeof(Program).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
