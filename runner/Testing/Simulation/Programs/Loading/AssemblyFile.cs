using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.IO.Hashing;
using System.Linq;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The facts about an assembly that can be read without loading it.</summary>
internal sealed record AssemblyFile(
    string Path, string Name, Version Version, IReadOnlyList<string> References)
{
    private static readonly ConcurrentDictionary<string, AssemblyFile?> Known = new();

    public string Hash => field ??= Convert.ToHexString(XxHash3.Hash(File.ReadAllBytes(Path)));

    public bool IsTestCode => References.Contains(RewriteScope.PackageName);

    /// <summary>Returns null if the file is missing or is no assembly.</summary>
    public static AssemblyFile? At(string? path) => File.Exists(path) ? Known.GetOrAdd(path, Read) : null;

    private static AssemblyFile? Read(string path)
    {
        try
        {
            using var image = new PEReader(File.OpenRead(path));
            var metadata = image.GetMetadataReader();
            var assembly = metadata.GetAssemblyDefinition();
            var references = metadata.AssemblyReferences
                .Select(one => metadata.GetString(metadata.GetAssemblyReference(one).Name));
            return new AssemblyFile(
                path, metadata.GetString(assembly.Name), assembly.Version, [.. references]);
        }
        catch (Exception error) when (error is BadImageFormatException or InvalidOperationException)
        {
            return null;
        }
    }
}
