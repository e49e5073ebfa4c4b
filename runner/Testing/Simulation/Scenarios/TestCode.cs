using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using Mono.Cecil;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Programs;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>The facts about the code that a test can reach, which are read without running it.</summary>
internal sealed class TestCode
{
    private const string RegistryUrl = $"get_{nameof(SimulatedCluster.SchemaRegistryUrl)}";

    private static readonly ConcurrentDictionary<MethodInfo, TestCode> Known = new();

    private TestCode(MethodInfo test)
    {
        var folder = Path.GetDirectoryName(test.ReflectedType!.Assembly.Location) ?? "";
        using var resolver = new CecilResolver(name =>
            AssemblyFile.At(Path.Combine(folder, $"{name}.dll")) is { } file && IsFollowed(file)
                ? file.Path
                : null);
        var constructors = test.ReflectedType.GetConstructors();
        var fixtures = constructors.SelectMany(static one => one.GetParameters())
            .SelectMany(static one => one.ParameterType.GetConstructors());
        var open = new Stack<MethodReference>(constructors.Concat(fixtures).Append<MethodBase>(test)
            .Select(one => resolver.Resolve(AssemblyNameReference.Parse(one.Module.Assembly.FullName))
                ?.MainModule.LookupToken(one.MetadataToken))
            .OfType<MethodReference>());
        HashSet<MethodDefinition> seen = [];
        while (open.TryPop(out var next))
        {
            NeedsRewriting |= IsOnlyForRewritten(next);
            AwaitsNodeInTask |= IsAwaitOfEngineInTask(next);
            if (next.Resolve() is { HasBody: true } method && seen.Add(method))
            {
                Stated.UnionWith(Statements.In(method));
                Successors(method).ToList().ForEach(open.Push);
            }
        }
    }

    /// <summary>
    /// True if the test can reach RunProgram, SchemaRegistryUrl, a database server or Coyote's monitors. Such
    /// a test runs as a rewritten copy, which shares its types with the program and has simulated clients.
    /// Other tests run as they are.
    /// </summary>
    public bool NeedsRewriting { get; }

    /// <summary>True if an async Task or void awaits a node's operation, which ends the process.</summary>
    public bool AwaitsNodeInTask { get; }

    public HashSet<Statement> Stated { get; } = [];

    public static TestCode Of(MethodInfo test) => Known.GetOrAdd(test, static one => new TestCode(one));

    private static bool IsFollowed(AssemblyFile file) => file.IsTestCode
        || (!RewriteScope.IsShared(file.Name) && !RewriteScope.IsTrusted(file.Name)
            && file.References.Intersect([Statements.PackageName, "Microsoft.Coyote"]).Any());

    private static bool IsAwaitOfEngineInTask(MethodReference called) =>
        called is GenericInstanceMethod { GenericArguments: [var awaiter, ..] }
        && called.DeclaringType.Namespace == "System.Runtime.CompilerServices"
        && called.Name.Contains("Await", StringComparison.Ordinal)
        && awaiter.Namespace == typeof(EngineTask).Namespace;

    private static bool IsOnlyForRewritten(MethodReference called) => called.DeclaringType.Namespace switch
    {
        "Microsoft.Coyote.Specifications" => true,
        "Microsoft.Coyote.Runtime" or "Microsoft.Coyote.Actors" => called.Name is "RegisterMonitor",
        var space => space == typeof(SimulatedCluster).Namespace
            && (called.Name is nameof(SimulatedCluster.RunProgram) or RegistryUrl
                    or nameof(SimulatedCluster.UseSqlite)
                || ServerProduct.All.Any(one => one.Call == called.Name)),
    };

    /// <summary>The calls, and what can run unseen: overrides, state machines, static constructors.</summary>
    private static IEnumerable<MethodReference> Successors(MethodDefinition method)
    {
        var operands = method.Body.Instructions.Select(static one => one.Operand).ToList();
        return operands.OfType<FieldReference>().Select(static field => field.DeclaringType.Resolve())
            .Append(method.DeclaringType)
            .SelectMany(static type => type?.Methods ?? [])
            .Where(static one => one.IsVirtual || one.Name == ".cctor")
            .Concat(operands.OfType<MethodReference>());
    }
}
