using System;
using System.Collections.Generic;
using System.Linq;
using Mono.Cecil;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Opens referenced assemblies. A missing one gives null, since it may be optional.</summary>
internal sealed class CecilResolver(Func<string, string?> pathOf) : IAssemblyResolver
{
    private readonly Dictionary<string, AssemblyDefinition?> _open = [];

    public AssemblyDefinition? Resolve(AssemblyNameReference name, ReaderParameters parameters) =>
        Resolve(name);

    public AssemblyDefinition? Resolve(AssemblyNameReference name)
    {
        if (!_open.TryGetValue(name.Name, out var assembly))
        {
            _open[name.Name] = assembly = pathOf(name.Name) is { } path
                ? AssemblyDefinition.ReadAssembly(path, new ReaderParameters { AssemblyResolver = this })
                : null;
        }
        return assembly;
    }

    public void Dispose() => _open.Values.ToList().ForEach(static assembly => assembly?.Dispose());
}
