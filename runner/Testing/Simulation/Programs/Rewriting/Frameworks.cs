using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Finds the installed shared frameworks, also from a self-contained `testbed` program.</summary>
internal static class Frameworks
{
    private static readonly Lazy<HashSet<string?>> RuntimeNames = new(static () =>
        [.. Directory.GetFiles(Runtime, "*.dll", Plain).Select(Path.GetFileNameWithoutExtension)]);

    public static string Runtime => field ??= Path.GetDirectoryName(typeof(object).Assembly.Location)
        ?? Path.GetFullPath(Newest("Microsoft.NETCore.App"));

    public static string AspNetCore => field ??= Path.GetFullPath(Newest("Microsoft.AspNetCore.App"));

    /// <summary>Without options, .NET uses the wildcards of DOS, which Wine 8 lacks.</summary>
    private static EnumerationOptions Plain => new();

    public static bool IsInRuntime(string assembly) => RuntimeNames.Value.Contains(assembly);

    private static string Newest(string framework) => Roots()
        .Select(root => Path.Combine(root, framework))
        .Where(Directory.Exists)
        .SelectMany(static it => Directory.GetDirectories(it, $"{Environment.Version.Major}.*", Plain))
        .MaxBy(static folder => Version.TryParse(Path.GetFileName(folder), out var known) ? known : null)
        ?? throw new InvalidOperationException(
            $"Simulated programs need {framework} {Environment.Version.Major}. Install it.");

    /// <summary>The host that loaded this package has found ASP.NET Core for it.</summary>
    private static IEnumerable<string> Roots() => new[]
    {
        RuntimeEnvironment.GetRuntimeDirectory(),
        Path.GetDirectoryName(typeof(Microsoft.AspNetCore.Http.HttpContext).Assembly.Location) ?? "",
    }.Select(static folder => Path.Combine(folder, "..", ".."));
}
