using System;
using System.Diagnostics.Tracing;
using System.Threading;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>A program's objects live as long as its run, whenever the garbage collector comes.</summary>
internal static class MemoryShims
{
    [FiltersArgument("target|value", "System.WeakReference*::.ctor|SetTarget|set_Target")]
    public static object? Keep(object? target)
    {
        if (target is not null && ProgramProcess.Current is { IsLive: true } process)
        {
            process.WeakTargets.Add(target);
        }
        return target;
    }

    /// <summary>This token lasts as long as the real process, and would keep each killed host.</summary>
    [FiltersResult("Microsoft.Extensions.Logging.EventSource.LoggingEventSource::GetFilterChangeToken")]
    public static object NeverChanges(object token) => token.GetType().New(CancellationToken.None);

    /// <summary>The runtime would keep the listener forever, and call it on any thread.</summary>
    [FiltersResult("System.Diagnostics.Tracing.EventListener::.ctor")]
    public static EventListener Unlist(EventListener listener)
    {
        // Calls the base method, because the program's constructor has not run yet.
        var dispose = typeof(EventListener).GetMethod(nameof(listener.Dispose))!.MethodHandle;
        ((Action)Activator.CreateInstance(typeof(Action), listener, dispose.GetFunctionPointer())!)();
        return listener;
    }
}
