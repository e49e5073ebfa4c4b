using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// The monitors of Microsoft Coyote in one run. The test and all services share them, and they outlive
/// crashes. Coyote's own code runs their states. It is reached by name, because it is a rewritten copy.
/// </summary>
internal sealed class CoyoteMonitors
{
    private const BindingFlags Internal = BindingFlags.Instance | BindingFlags.NonPublic
        | BindingFlags.Public | BindingFlags.DoNotWrapExceptions;

    private readonly OrderedDictionary<Type, object> _monitors = [];
    private readonly List<(Task Task, ProcessHost Host)> _tasks = [];
    private readonly HashSet<object> _cooled = [];    // those that have not been hot since the test's end
    private bool _hasTestEnded;

    /// <summary>The name of the monitor whose code runs now, or null.</summary>
    public string? Running { get; private set; }

    public static CoyoteMonitors Of(PartSet parts) => parts.Get(static () => new CoyoteMonitors());

    /// <summary>Returns false if the run has this monitor already, as after a restart.</summary>
    public bool TryCreate(ProcessHost host, Type type, object runtime)
    {
        if (_monitors.ContainsKey(type))
        {
            return false;
        }
        var monitor = _monitors[type] = Activator.CreateInstance(type)!;
        var configuration = runtime.GetType().GetField("Configuration", Internal)!.GetValue(runtime);
        Step(host, monitor, () =>
        {
            Call(monitor, "Initialize", [configuration, runtime]);
            Call(monitor, "InitializeStateInformation", []);
            Call(monitor, "GotoStartState", []);
        });
        return true;
    }

    /// <summary>Drops the event if the monitor is not registered, as Coyote does.</summary>
    /// <param name="host">The sender.</param>
    /// <param name="type">The monitor's type.</param>
    /// <param name="arguments">The event, and three strings about its sender.</param>
    public void Invoke(ProcessHost host, Type type, object?[] arguments)
    {
        if (_monitors.TryGetValue(type, out var monitor))
        {
            Step(host, monitor, () => Call(monitor, "MonitorEvent", arguments));
        }
        else
        {
            host.Journal.Tally.Remarks.Add($"Not shown: events for the monitor {type.Name} were dropped. "
                + $"Call Specification.RegisterMonitor<{type.Name}>() at the start of the test.");
        }
    }

    /// <summary>The task must succeed, unless its process is killed first.</summary>
    public void Await(ProcessHost host, Task task) => _tasks.Add((task, host));

    /// <summary>Call after the test's end. Returns the progress that is still due, or null.</summary>
    public string? Unfinished()
    {
        _hasTestEnded = true;
        _cooled.UnionWith(_monitors.Values.Where(static one => HotStateOf(one) is null));
        if (_monitors.Values.Except(_cooled).FirstOrDefault() is { } hot)
        {
            return $"the monitor {hot.GetType().Name} is still in its hot state {HotStateOf(hot)}";
        }
        var open = _tasks.Find(static one =>
            !one.Task.IsCompletedSuccessfully && (one.Task.IsCompleted || one.Host.Calls.IsLive));
        return open.Host is { } host
            ? $"a task that {host.Name} gave to IsEventuallyCompletedSuccessfully has not succeeded"
            : null;
    }

    private static string? HotStateOf(object monitor)
    {
        object?[] state = [null];
        return Call(monitor, "IsInHotState", state) is true ? (string?)state[0] : null;
    }

    private static object? Call(object monitor, string name, object?[] arguments)
    {
        var method = monitor.GetType().GetMethods(Internal).FirstOrDefault(one => one.IsAssembly
            && one.Name == name && one.GetParameters().Length == arguments.Length);
        return method is null
            ? throw new MissingMethodException($"Monitors need Coyote 1.7.11; this version lacks {name}.")
            : method.Invoke(monitor, Internal, null, arguments, null);
    }

    /// <summary>As in Coyote, a step of a monitor is atomic, so no thread is held inside it.</summary>
    private void Step(ProcessHost host, object monitor, Action step)
    {
        var (watcher, outer) = (host.Process.Watcher, Running);
        (host.Process.Watcher, Running) = (null, monitor.GetType().Name);
        try
        {
            step();
        }
        finally
        {
            (host.Process.Watcher, Running) = (watcher, outer);
        }
        if (_hasTestEnded && HotStateOf(monitor) is null)
        {
            _cooled.Add(monitor);
        }
    }
}
