using System;
using System.IO;
using System.Reflection;
using System.Runtime.Loader;

namespace Testbed.Tests.Planted;

/// <summary>
/// Loads a program with a planted bug into this process, because a process for each small plan is too slow.
/// </summary>
internal sealed class MutatedAssemblies(MutatedProgram program) : AssemblyLoadContext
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
        var path = Path.Combine(program.Folder, $"{assemblyName.Name}.dll");
        if (!File.Exists(path))
        {
            return null;
        }
        // Loading by path would lock the file on Windows, and the folder could not be deleted.
        using var file = File.OpenRead(path);
        return LoadFromStream(file);
    }
}
