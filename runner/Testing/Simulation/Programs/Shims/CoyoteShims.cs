using System;
using System.Reflection;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Gives Coyote's monitors and assertions to the run. Without Coyote's test engine, its runtime would drop
/// all events. Specification, ICoyoteRuntime and actors all end up in these members.
/// </summary>
internal static class CoyoteShims
{
    private const string Runtime = "Microsoft.Coyote.Runtime.CoyoteRuntime";

    [Intercepts($"{Runtime}::TryCreateMonitor|InvokeMonitor|MonitorTaskCompletion")]
    public static object? OnMonitor(MethodBase method, object? self, object?[] arguments)
    {
        if (ProcessHost.Current is not { Calls.IsLive: true } host)
        {
            return false;
        }
        var monitors = CoyoteMonitors.Of(host.Parts);
        switch (arguments)
        {
            case [Type type]:
                return monitors.TryCreate(host, type, self!);
            case [Task task]:
                monitors.Await(host, task);
                return null;
            default:
                monitors.Invoke(host, (Type)arguments[0]!, arguments[1..]);
                return null;
        }
    }

    /// <summary>As in Coyote's tests, a failed assertion ends the run even if the code catches it.</summary>
    [FiltersResult("Microsoft.Coyote.Runtime.AssertionFailureException::.ctor")]
    public static object OnFailure(object error)
    {
        if (ProcessHost.Current is { } host)
        {
            var name = CoyoteMonitors.Of(host.Parts).Running is { } monitor
                ? $"the monitor {monitor}"
                : "an assertion of Coyote";
            Expectations.Current?.Break(name, $"broke {name}: {((Exception)error).Message}");
        }
        return error;
    }
}
