using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json.Nodes;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Finds the libraries of a built program or test project, as the .NET host would.</summary>
internal sealed class BuildFolder
{
    /// <summary>The package's build step lists the outputs of referenced projects in this file.</summary>
    private const string ProjectList = "testbed.projects.txt";

    private readonly AssemblyDependencyResolver _resolver;
    private readonly ConcurrentDictionary<string, AssemblyFile?> _files = new();
    private readonly HashSet<string> _projects;
    private readonly bool _usesAspNetCore;

    public BuildFolder(string mainPath)
    {
        (Folder, _resolver) = (Path.GetDirectoryName(mainPath)!, new AssemblyDependencyResolver(mainPath));
        _usesAspNetCore = TextOf(Path.ChangeExtension(mainPath, "runtimeconfig.json"))
            ?.Contains("Microsoft.AspNetCore.App", StringComparison.Ordinal) == true;
        var libraries =
            JsonNode.Parse(TextOf(Path.ChangeExtension(mainPath, "deps.json")) ?? "{}")?["libraries"];
        _projects =
        [
            Path.GetFileNameWithoutExtension(mainPath),
            .. (libraries?.AsObject() ?? []).Where(static one => $"{one.Value?["type"]}" == "project")
                .Select(static one => one.Key.Split('/')[0]),
        ];
    }

    public string Folder { get; }

    /// <summary>Whether the assembly comes from a project, and not from a package.</summary>
    public bool IsProject(string name) => _projects.Contains(name);

    public AssemblyFile? Find(string name) => _files.GetOrAdd(name, Search);

    public string? PathOf(string name) => Find(name)?.Path;

    /// <summary>Makes a file known that a program loads by its path, unless the name is taken.</summary>
    public void Add(AssemblyFile file) => _files[file.Name] = Find(file.Name) ?? file;

    public string? FindNative(string name) => _resolver.ResolveUnmanagedDllToPath(name);

    /// <summary>
    /// Returns the folder with a program's own appsettings.json. In the folder of the tests, those of
    /// several referenced projects overwrite each other.
    /// </summary>
    public string ContentOf(string program) => Path.GetFullPath(Path.GetDirectoryName(
        (TextOf(Path.Combine(Folder, ProjectList)) ?? "").Split('\n', StringSplitOptions.TrimEntries)
            .FirstOrDefault(path => Path.GetFileName(path) == $"{program}.dll" && File.Exists(path)))
                ?? Folder);

    private static string? TextOf(string path) => File.Exists(path) ? File.ReadAllText(path) : null;

    private AssemblyFile? Search(string name)
    {
        var own = AssemblyFile.At(_resolver.ResolveAssemblyToPath(new AssemblyName { Name = name }))
            ?? In(Folder);
        var web = _usesAspNetCore || own is null ? In(Frameworks.AspNetCore) : null;
        return new[] { own, web, In(Frameworks.Runtime) }.MaxBy(static file => file?.Version);

        AssemblyFile? In(string folder) => AssemblyFile.At(Path.Combine(folder, $"{name}.dll"));
    }
}
