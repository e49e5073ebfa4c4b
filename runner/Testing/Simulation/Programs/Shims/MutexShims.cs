using System;
using System.Runtime.CompilerServices;
using System.Threading;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Lets a waiting thread take a mutex itself. The simulator's thread checks all other waits, and would become
/// the owner.
/// </summary>
[Replaces(typeof(WaitHandle))]
internal static class MutexShims
{
    private static readonly ConditionalWeakTable<Mutex, StrongBox<long>> ReleaseCounts = [];

    public static bool WaitOne(WaitHandle self) => WaitOne(self, Timeout.Infinite);

    public static bool WaitOne(WaitHandle self, TimeSpan time, bool exitContext) => WaitOne(self, time);

    public static bool WaitOne(WaitHandle self, int ms, bool exitContext) => WaitOne(self, ms);

    public static bool WaitOne(WaitHandle self, TimeSpan time) =>
        self is Mutex ? WaitOne(self, checked((int)time.TotalMilliseconds)) : self.WaitOne(time);

    public static bool WaitOne(WaitHandle self, int ms)
    {
        if (self is not Mutex mutex || Fiber.Current is not { } fiber || ms is 0 or < Timeout.Infinite)
        {
            return self.WaitOne(ms);
        }
        var releases = ReleaseCounts.GetOrCreateValue(mutex);
        while (!mutex.WaitOne(0))
        {
            var (count, leftMs) = (releases.Value, ServiceContext.VirtualMs(fiber, ms));
            if (!fiber.Process.WaitForProgram(() => releases.Value > count, leftMs))
            {
                return false;
            }
        }
        return true;
    }

    [Replaces(typeof(Mutex))]
    public static void ReleaseMutex(Mutex self)
    {
        self.ReleaseMutex();
        ReleaseCounts.GetOrCreateValue(self).Value++;
    }
}
