using System;
using System.Collections.Generic;
using System.IO;
using System.Reflection;
using System.Runtime.Loader;

namespace Testbed.Tests.Planted;

/// <summary>
/// Loads the engine with planted bugs into this process, because a process for each small plan is too slow.
/// </summary>
/// <param name="changed">The changed assemblies, by name.</param>
internal sealed class MutatedAssemblies(IReadOnlyDictionary<string, byte[]> changed) : AssemblyLoadContext
{
    /// <summary>Calls a copy of a static test method, so that the method uses the mutated engine.</summary>
    /// <remarks>Only types of .NET itself can be arguments and results.</remarks>
    public T Call<T>(Delegate method, params object[] arguments)
    {
        var copy = LoadFromAssemblyName(method.Method.Module.Assembly.GetName());
        return (T)copy.ManifestModule.ResolveMethod(method.Method.MetadataToken)!.Invoke(null, arguments)!;
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        if (changed.TryGetValue(assemblyName.Name!, out var bytes))
        {
            return LoadFromStream(new MemoryStream(bytes));
        }
        var path = Path.Combine(AppContext.BaseDirectory, $"{assemblyName.Name}.dll");
        return File.Exists(path) ? LoadFromAssemblyPath(path) : null;
    }
}
