using System.Collections;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Reflection;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Frameworks such as Wolverine run the C# compiler at each start. It runs outside the simulation, and only
/// once for equal sources, because the assemblies that it reads and writes are never unloaded.
/// </summary>
internal static class CompilerShims
{
    private static readonly ConcurrentDictionary<(MethodBase, object?), object?> References = new();
    private static readonly ConcurrentDictionary<(ProgramContext, string), (object?, byte[])> Images = new();

    [Intercepts("Microsoft.CodeAnalysis.MetadataReference::CreateFromFile")]
    public static object? Reference(MethodBase method, object? self, object?[] arguments) =>
        References.GetOrAdd((method, arguments[0]), _ => Unwatched(method, self, arguments));

    [Intercepts("Microsoft.CodeAnalysis.Compilation::Emit")]
    public static object? Emit(MethodBase method, object? self, object?[] arguments)
    {
        var sources = (IEnumerable)method.DeclaringType!.GetProperty("SyntaxTrees")!.GetValue(self)!;
        var key = (ProgramProcess.Current.Context, string.Join('\0', sources.Cast<object>()));
        var (result, image) = Images.GetOrAdd(key, _ =>
        {
            using var output = new MemoryStream();
            return (Unwatched(method, self, [output, .. arguments[1..]]), output.ToArray());
        });
        ((Stream)arguments[0]!).Write(image);
        return result;
    }

    [Intercepts("Microsoft.CodeAnalysis.Compilation::Get*Diagnostics")]
    public static object? Unwatched(MethodBase method, object? self, object?[] arguments) =>
        Fiber.Outside(() => Probes.Proceed(method, self, arguments));
}
