using System;
using System.Collections.Generic;
using System.IO;
using System.Reflection;
using System.Threading;

namespace Testbed.Runner;

/// <summary>
/// Loads the assemblies of the single-file program before they are needed. The runtime opens the program by
/// its path for each assembly, which fails after an upgrade has replaced the file.
/// </summary>
internal static class BundledAssemblies
{
    /// <summary>Short commands end before this time, and a broker's start is not slowed down.</summary>
    private const int DelayMs = 500;

    public static bool IsSingleFile { get; } =
        !File.Exists(Path.Combine(AppContext.BaseDirectory, "testbed.dll"));

    public static void LoadSoon()
    {
        if (IsSingleFile)
        {
            new Thread(Load) { IsBackground = true, Name = "load assemblies" }.Start();
        }
    }

    private static void Load()
    {
        Thread.Sleep(DelayMs);
        LoadReferences(typeof(Program).Assembly, new HashSet<string>(StringComparer.Ordinal));
    }

    private static void LoadReferences(Assembly assembly, HashSet<string> seen)
    {
        foreach (var name in assembly.GetReferencedAssemblies())
        {
            try
            {
                if (seen.Add(name.Name!))
                {
                    LoadReferences(Assembly.Load(name), seen);
                }
            }
            catch (Exception failure) when (failure is IOException or BadImageFormatException)
            {
                // The program may never need this assembly. If it does, the error is reported then.
            }
        }
    }
}
