using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Runtime.Loader;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>A program that looks for assemblies finds its own rewritten ones, and no others.</summary>
[Replaces(typeof(Assembly))]
internal static class AssemblyShims
{
    private static ProgramProcess Current => ProgramProcess.Current;

    public static Assembly? GetEntryAssembly() => Current.Entry;

    /// <summary>The `testbed` program has the runtime in its one file, but a compiler needs paths.</summary>
    public static string get_Location(Assembly self) =>
        self.Location is "" && self.GetName().Name is { } name && Frameworks.IsInRuntime(name)
            ? Path.Combine(Frameworks.Runtime, $"{name}.dll")
            : ProgramContext.PathOf(self);

    [Replaces(typeof(AssemblyLoadContext))]
    public static AssemblyLoadContext get_Default() => Current.Context;

    /// <summary>
    /// The loaded assemblies depend on other tests and on earlier runs. A rewritten test must find its own
    /// copies, for example when Avro looks for a class by name.
    /// </summary>
    [Replaces(typeof(AppDomain))]
    public static Assembly[] GetAssemblies(AppDomain self) => Current switch
    {
        { Program: { } it } => [.. it.Context.AssembliesOf(it.Entry).Union(Current.LoadedByName)],
        { HasHost: true, Context: { } tests } =>
            [.. tests.Assemblies.UnionBy(self.GetAssemblies(), static one => one.FullName)],
        _ => self.GetAssemblies(),
    };

    [Replaces(typeof(AssemblyLoadContext))]
    public static IEnumerable<Assembly> get_Assemblies(AssemblyLoadContext self) =>
        self is ProgramContext ? GetAssemblies(AppDomain.CurrentDomain) : self.Assemblies;

    [Intercepts(
        "System.Reflection.Assembly::Load|LoadFile|LoadFrom|UnsafeLoadFrom",
        "System.AppDomain::Load",
        "System.Runtime.Loader.AssemblyLoadContext::LoadFrom*")]
    public static object? Load(MethodBase method, object? self, object?[] arguments)
    {
        var assembly = Find(method, self, arguments);
        Current.LoadedByName.Add(assembly);
        return assembly;
    }

    internal static string PlatformAssemblies() => string.Join(
        Path.PathSeparator,
        new[] { Current.Files.Content, Frameworks.Runtime, Frameworks.AspNetCore }
            .SelectMany(static folder => Directory.GetFiles(folder, "*.dll").Order(StringComparer.Ordinal))
            .DistinctBy(Path.GetFileName));

    private static Assembly Find(MethodBase method, object? self, object?[] arguments)
    {
        var context = Current.Context;
        switch (arguments[0])
        {
            case byte[] image:
                return context.LoadImage(image);
            case Stream stream:
                var copy = new MemoryStream();
                stream.CopyTo(copy);
                return context.LoadImage(copy.ToArray());
            case string path when method.Name != nameof(Load):
                var name = AssemblyName.GetAssemblyName(Current.Files.ToRead(path));
                context.Build.Add(AssemblyFile.At(Current.Files.ToRead(path))!);
                return context.LoadFromAssemblyName(name);
            default:
                var wanted = arguments[0] as AssemblyName ?? new AssemblyName($"{arguments[0]}");
                var isPlugIn = self is AssemblyLoadContext && context.Build.Find(wanted.Name!) is null;
                return isPlugIn
                    ? (Assembly)Probes.Proceed(method, self, arguments)!
                    : context.LoadFromAssemblyName(wanted);
        }
    }
}
