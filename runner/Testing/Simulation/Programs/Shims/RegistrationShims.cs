using System;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Disposing a registration waits for its callback, and the runtime does that in real time. A callback can
/// itself wait in virtual time, as the one of Npgsql does while it sends a cancel request.
/// </summary>
[Replaces(typeof(CancellationTokenRegistration))]
internal static class RegistrationShims
{
    private const int PollMs = 1;

    public static void Dispose(ref CancellationTokenRegistration self)
    {
        while (RunsOnOtherThread(self))
        {
            ThreadShims.Sleep(PollMs);
        }
        self.Dispose();
    }

    public static ValueTask DisposeAsync(ref CancellationTokenRegistration self) =>
        RunsOnOtherThread(self) ? DisposeLater(self) : self.DisposeAsync();

    private static async ValueTask DisposeLater(CancellationTokenRegistration registration)
    {
        while (RunsOnOtherThread(registration))
        {
            await TaskShims.Delay(PollMs).ConfigureAwait(true);
        }
        await registration.DisposeAsync().ConfigureAwait(true);
    }

    private static bool RunsOnOtherThread(CancellationTokenRegistration registration)
    {
        if (Fiber.Current is null || !registration.Token.IsCancellationRequested)
        {
            return false;
        }
        var thread = PrivateFields.ThreadThatRuns(registration);
        return thread is not null && thread != Environment.CurrentManagedThreadId;
    }
}
