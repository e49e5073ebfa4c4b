using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.IO.Hashing;
using System.Linq;
using System.Reflection;
using System.Runtime.Loader;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Loads the rewritten assemblies of one build folder. It lives as long as the test's process, so that all
/// runs use the same compiled code.
/// </summary>
internal sealed class ProgramContext : AssemblyLoadContext, IBuildContext
{
    /// <summary>Native libraries that would open real connections.</summary>
    private const string NativeClients = "*rdkafka*|*grpc_csharp*|*zmq*|*odbc*|*.SNI*|*msquic*";

    /// <summary>The shims name types of these, so a program must use the test's version.</summary>
    private static readonly string[] Contracts =
        ["Confluent.Kafka", "Microsoft.Extensions.DependencyInjection.Abstractions"];

    private static readonly ConcurrentDictionary<(string, ProgramContext?), Lazy<ProgramContext>> Known =
        new();

    private readonly ProgramContext? _tests;
    private readonly CompilerContext _compiler;
    private readonly ConcurrentDictionary<string, Lazy<Assembly?>> _loaded = new();

    private ProgramContext(string mainPath, ProgramContext? tests)
        : base($"Testbed {Path.GetFileName(mainPath)}") =>
            (Build, _tests, _compiler) = (new BuildFolder(mainPath), tests, new CompilerContext(this));

    /// <summary>The context in which the test framework runs the original assemblies.</summary>
    public static AssemblyLoadContext Outer { get; } = GetLoadContext(typeof(ProgramContext).Assembly)!;

    public BuildFolder Build { get; }

    /// <summary>Whether this context has loaded native SQLite, and has given it the virtual clock.</summary>
    public bool HasSqlite { get; private set; }

    /// <summary>Explains a missing member of a library that the test has in an older version.</summary>
    public IEnumerable<string> VersionAdvice => Contracts.Where(IsNewer).Select(
        name => $"The program has a newer {name} than the test. Add its version to the test project.");

    /// <param name="mainPath">The assembly of a test project or of a program.</param>
    /// <param name="tests">
    /// For a program in another folder, the context that it shares libraries with.
    /// </param>
    public static ProgramContext Of(string mainPath, ProgramContext? tests = null) =>
        Known.GetOrAdd((mainPath, tests), _ => new(() => new ProgramContext(mainPath, tests))).Value;

    /// <summary>Returns the path of the file that an assembly was rewritten from.</summary>
    public static string PathOf(Assembly assembly) => GetLoadContext(assembly) is ProgramContext context
        ? context.Build.PathOf(assembly.GetName().Name!) ?? ""
        : assembly.Location;

    public Assembly Load(string name) => LoadFromAssemblyName(new AssemblyName { Name = name });

    /// <summary>Returns this context's form of a type.</summary>
    public Type Translate(Type type) =>
        Type.GetType(type.AssemblyQualifiedName!, LoadFromAssemblyName, null, throwOnError: true)!;

    /// <summary>
    /// Returns the assemblies that a real process would soon have loaded: the program's projects, and what
    /// they refer to.
    /// </summary>
    public IEnumerable<Assembly> AssembliesOf(Assembly entry)
    {
        List<string> names = [typeof(object).Assembly.GetName().Name!, entry.GetName().Name!];
        for (var index = 0; index < names.Count; index++)
        {
            var references = Build.IsProject(names[index]) ? Build.Find(names[index])!.References : [];
            names.AddRange([.. references.Except(names).Where(name => Build.Find(name) is not null)]);
        }
        return names.Select(Load);
    }

    /// <summary>Loads code that a program has generated. Equal images give the same assembly.</summary>
    public Assembly LoadImage(byte[] image) => Once($"{XxHash128.HashToUInt128(image)}", () =>
        new GeneratedContext(this)
            .LoadFromAssemblyPath(RewriteCache.PathOf(RewriteCache.Store(image), Build)))!;

    bool IBuildContext.IsProject(string assembly) => Build.IsProject(assembly);

    bool IBuildContext.IsTestCode(string assembly) => Build.Find(assembly) is { IsTestCode: true };

    protected override Assembly? Load(AssemblyName assemblyName) =>
        Once(assemblyName.Name!, () => Choose(assemblyName.Name!));

    protected override nint LoadUnmanagedDll(string unmanagedDllName)
    {
        if (Wildcards.Match(NativeClients, unmanagedDllName))
        {
            Refusals.Network($"the native library {unmanagedDllName}", "its code");
        }
        var library = Build.FindNative(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;
        if (library != 0 && Fiber.Outside(() => SqliteSystem.TryInstall(library)))
        {
            HasSqlite = true;
        }
        return library;
    }

    private Assembly? Once(string key, Func<Assembly?> load) => Fiber.Outside(() =>
    {
        var assembly = _loaded.GetOrAdd(key, new Lazy<Assembly?>(load)).Value;
        if (assembly is null)
        {
            _loaded.TryRemove(key, out _);    // the program may still load it by its path
        }
        return assembly;
    });

    private Assembly? Choose(string name)
    {
        var file = Build.Find(name) ?? _tests?.Build.Find(name);
        if (UsesOuter(name))
        {
            return Outer.LoadFromAssemblyName(new AssemblyName { Name = name });
        }
        if (file is null || IsSameInTests(name, []))
        {
            return file is null ? null : _tests!.Load(name);
        }
        return RewriteScope.IsLeftAlone(name)
            ? _compiler.LoadFromAssemblyPath(file.Path)
            : LoadFromAssemblyPath(RewriteCache.PathOf(file, Build));
    }

    private bool UsesOuter(string name) =>
        RewriteScope.IsShared(name) && (Contracts.Contains(name) || !IsNewer(name));

    private bool IsNewer(string name) =>
        _tests is not null && Build.Find(name)?.Version > (_tests.Build.Find(name)?.Version ?? new Version());

    /// <summary>Whether the tests have the same library, with the same libraries beneath it.</summary>
    private bool IsSameInTests(string name, HashSet<string> seen) => _tests is not null
        && (!seen.Add(name) || UsesOuter(name)
            || ((Build.Find(name) ?? _tests.Build.Find(name)) is var file
                && file?.Hash == _tests.Build.Find(name)?.Hash
                && (file?.References ?? []).All(other => IsSameInTests(other, seen))));

    /// <summary>The compiler runs outside the simulation, so it needs the real Parallel.</summary>
    private sealed class CompilerContext(ProgramContext program) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            RewriteScope.IsCopiedRuntime(assemblyName.Name!) ? null : program.Load(assemblyName);
    }

    /// <summary>Generated assemblies may have equal names, which one context would refuse.</summary>
    private sealed class GeneratedContext(ProgramContext program) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) => program.Load(assemblyName);
    }
}
