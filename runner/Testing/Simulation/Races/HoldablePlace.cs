using System;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Linq;
using System.Reflection;
using System.Runtime.Loader;
using System.Threading;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Races;

/// <summary>
/// Decides whether a hold of the calling thread would show only the program's own mistakes.
/// </summary>
internal static class HoldablePlace
{
    private static readonly ConcurrentDictionary<Assembly, bool> TestCode = new();

    /// <summary>
    /// Returns false in a static constructor and in the factory of a Lazy, which no rival can enter. Also
    /// returns false beneath a fake of the test, and in a lock that would outlive a killed process.
    /// </summary>
    /// <remarks>
    /// The compiler never inlines the frames that decide, so each run gets the same result. The frames
    /// beneath a change of the execution context only complete a task that this code has awaited.
    /// </remarks>
    public static bool Contains(Fiber fiber) => fiber.InitializerDepth == 0
        && !fiber.Locks.Exists(static gate => gate is Type or string && FiberLocks.IsEntered(gate))
        && !new StackTrace().GetFrames()
            .Select(static frame => frame.GetMethod())
            .OfType<MethodBase>()
            .TakeWhile(static method => method.DeclaringType != typeof(ExecutionContext))
            .Any(static method => method.Name == "ViaFactory" || IsTestCode(method.Module.Assembly));

    private static bool IsTestCode(Assembly assembly) => TestCode.GetOrAdd(
        assembly,
        static one => AssemblyLoadContext.GetLoadContext(one) is IBuildContext context
            && context.IsTestCode(one.GetName().Name!));
}
