using System;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>Makes the waits whose times a program has chosen known to <see cref="PendingTimers"/>.</summary>
internal static class ProgramWaits
{
    /// <summary>Like <see cref="ServiceProcess.WaitUntil"/>. A sleep has no condition.</summary>
    public static bool WaitForProgram(this ServiceProcess process, Func<bool>? condition, long timeoutMs)
    {
        process.Enter();
        var (timers, ticks) = (process.Scheduler.Timers, timeoutMs * Instant.TicksPerMs);
        var timer = timeoutMs > 0 ? timers?.Add(process, ticks, isTimeout: condition is not null) : null;
        var isMet = process.WaitUntil(condition ?? (static () => false), timeoutMs);
        timers?.Remove(timer, hasExpired: !isMet);
        if (!isMet && ticks > PendingTimers.SliceTicks)
        {
            var fiber = Fiber.Current!;
            fiber.CausingTimerTicks = ticks;
            fiber.Work = timer?.Tick ?? fiber.Work;
        }
        return isMet;
    }
}
