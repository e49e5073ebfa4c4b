using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Runtime.Loader;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>Reads stack traces of services.</summary>
internal static class CodePlace
{
    private const int FramesMax = 4;

    /// <summary>
    /// Returns lines with the innermost frame outside .NET, and with those of the user's own code; may be
    /// empty.
    /// </summary>
    public static string Of(StackTrace trace) => string.Concat(trace.GetFrames()
        .Where(static frame => frame.GetMethod()?.DeclaringType is { } type && !IsLibrary(type.Assembly))
        .Where(static (frame, index) => index == 0 || !IsPackage(frame.GetMethod()!.Module.Assembly))
        .Select(static frame => $"\n{new StackTrace(frame).ToString().TrimEnd()}")
        .DistinctBy(static line => line.Split('(')[0])    // an async method has two frames
        .Take(FramesMax));

    /// <summary>Returns the innermost line of the user's own code, as "Worker.cs:31", or null.</summary>
    public static string? LineOf(StackTrace trace) => trace.GetFrames()
        .Where(static frame => frame.GetFileName() is not null
            && frame.GetMethod()?.Module.Assembly is { } assembly
            && !IsLibrary(assembly) && !IsPackage(assembly) && !IsBelowSimulator(assembly))
        .Select(static frame => $"{Path.GetFileName(frame.GetFileName())}:{frame.GetFileLineNumber()}")
        .FirstOrDefault();

    /// <summary>Names the method of .NET that other code has called, and that caller's assembly.</summary>
    public static string RuntimeCall(StackTrace trace)
    {
        var methods =
            trace.GetFrames().Select(static frame => frame.GetMethod()).OfType<MethodBase>().ToList();
        var caller = methods.FindIndex(static method => !IsLibrary(method.Module.Assembly));
        return caller < 1 ? "a library of .NET"
            : $"{methods[caller - 1].DeclaringType}.{methods[caller - 1].Name}, "
                + $"called by {methods[caller].Module.Assembly.GetName().Name}";
    }

    /// <summary>Whether the code runs in a task or an async method, which would catch an exception.</summary>
    public static bool IsInTask(StackTrace trace) => trace.GetFrames().Any(static frame =>
        frame.GetMethod() is { Name: "ExecuteWithThreadLocal" or "MoveNext", DeclaringType: { } type }
        && type.Assembly == typeof(Task).Assembly);

    private static bool IsPackage(Assembly assembly) =>
        AssemblyLoadContext.GetLoadContext(assembly) is IBuildContext context
        && !context.IsProject(assembly.GetName().Name!);

    private static bool IsBelowSimulator(Assembly assembly) => typeof(CodePlace).Assembly
        .GetReferencedAssemblies()
        .Any(used => used.Name == assembly.GetName().Name);

    private static bool IsLibrary(Assembly assembly) => assembly == typeof(CodePlace).Assembly
        || assembly.GetName().Name!.StartsWith("System.", StringComparison.Ordinal);
}

/// <summary>A load context that can tell the user's projects from packages.</summary>
internal interface IBuildContext
{
    /// <summary>Called for the frames of a stack trace.</summary>
    bool IsProject(string assembly);

    /// <inheritdoc cref="IsProject"/>
    bool IsTestCode(string assembly);
}
