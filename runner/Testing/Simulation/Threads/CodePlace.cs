using System;
using System.Diagnostics;
using System.Linq;
using System.Reflection;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation;

/// <summary>Reads stack traces of services.</summary>
internal static class CodePlace
{
    private const int FramesMax = 8;

    /// <summary>Returns lines that name the innermost frames of the user's own code; may be empty.</summary>
    public static string Of(StackTrace trace) => string.Concat(trace.GetFrames()
        .Where(static frame => frame.GetMethod()?.DeclaringType is { } type && !IsLibrary(type.Assembly))
        .Take(FramesMax)
        .Select(static frame => $"\n{new StackTrace(frame).ToString().TrimEnd()}"));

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

    private static bool IsLibrary(Assembly assembly) => assembly == typeof(CodePlace).Assembly
        || assembly.GetName().Name!.StartsWith("System.", StringComparison.Ordinal);
}
