using System;
using System.Threading.Tasks;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Marks a call into a fake, such as the commit of a fake database. The search aims faults at the call, and
/// the story of a failure tells it. Outside a service, only the effect runs.
/// </summary>
public static class FakeCall
{
    /// <summary>
    /// Runs the effect. The service may be killed just before or after it, so take locks only inside it.
    /// </summary>
    /// <param name="target">Names the operation without its arguments, as "orders.save".</param>
    /// <param name="words">Says what the service did, as "saved order 3".</param>
    /// <param name="effect">Changes or reads the fake's state.</param>
    /// <param name="lostResponse">
    /// Creates the exception of the real client. A fault throws it instead of the effect, or after the effect
    /// if the response is lost. With null, calls fail with a TimeoutException, and no response is lost.
    /// </param>
    public static void Run(string target, string words, Action effect, Func<Exception>? lostResponse = null)
    {
        ArgumentNullException.ThrowIfNull(target);
        ArgumentNullException.ThrowIfNull(effect);
        if (ProcessHost.Current is not { } host)
        {
            effect();
            return;
        }
        var call = new ServiceCall(host, ServiceCallKind.Fake, target, words)
        {
            MayLoseResponse = lostResponse is not null,
        };
        host.Calls.Run(call, () =>
        {
            if (call.Failure is { } failure)
            {
                host.Sleep(failure.After);
                throw lostResponse?.Invoke() ?? new TimeoutException($"The call {target} has timed out.");
            }
            effect();
            if (call.LosesResponse && lostResponse is not null)
            {
                throw lostResponse();
            }
        });
    }

    /// <summary>
    /// Like <see cref="Run"/>, but the request and the response each take a virtual millisecond. The service
    /// goes on meanwhile, unless it awaits the task.
    /// </summary>
    /// <inheritdoc cref="Run" path="/param"/>
    public static async Task RunAsync(
        string target, string words, Action effect, Func<Exception>? lostResponse = null)
    {
        await Travel();
        Run(target, words, effect, lostResponse);
        await Travel();
    }

    private static Task Travel() => ProcessHost.Current is { } host
        ? Task.Delay(TimeSpan.FromMilliseconds(1), host.Time)
        : Task.CompletedTask;
}
