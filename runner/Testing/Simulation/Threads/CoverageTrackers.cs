using System;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Microsoft's code coverage adds a type to each assembly, which starts a real thread at its first use. This
/// class makes that first use outside the simulation.
/// </summary>
internal static class CoverageTrackers
{
    private const string Namespace = "Microsoft.CodeCoverage.Instrumentation.Static.Tracker";

    public static void StartAll()
    {
        AppDomain.CurrentDomain.AssemblyLoad += static (_, load) =>
            Fiber.Outside(() => TryStart(load.LoadedAssembly));
        Array.ForEach(AppDomain.CurrentDomain.GetAssemblies(), static assembly => TryStart(assembly));
    }

    /// <summary>Reads the file, because reflection would load all types and their assemblies.</summary>
    private static bool TryStart(Assembly assembly)
    {
        if (assembly.FullName!.StartsWith("System.", StringComparison.Ordinal)
            || !File.Exists(assembly.Location))
        {
            return false;
        }
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var reader = file.GetMetadataReader();
        var trackers = reader.TypeDefinitions
            .Where(type => reader.StringComparer.Equals(reader.GetTypeDefinition(type).Namespace, Namespace))
            .Select(type => assembly.ManifestModule.ResolveType(MetadataTokens.GetToken(type)).TypeHandle)
            .ToList();
        trackers.ForEach(RuntimeHelpers.RunClassConstructor);
        return trackers.Count > 0;
    }
}
