using System;
using System.Diagnostics;
using System.Linq;
using System.Threading;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// The synchronization context of a service. It turns continuations into fibers. It also lets the simulator
/// continue while a fiber blocks on a task, a semaphore, an event or a lock.
/// </summary>
internal sealed class ServiceContext : SynchronizationContext
{
    /// <summary>
    /// Rewritten code passes this timeout, and leaves the real one in the fiber's deadline.
    /// </summary>
    public const int UntilDeadlineMs = 2_000_000_000;

    // The runtime subtracts real time from some timeouts. Rounding up removes most of that influence.
    private const int TimeoutStepMs = 100;

    // A lock that is free within this time was held outside the simulation, for example by another test.
    private const int ForeignLockMs = 1_000;
    private const int LockFrames = 6;

    private readonly ServiceProcess _process;

    public ServiceContext(ServiceProcess process, SynchronizationContext? own = null)
    {
        (_process, Own) = (process, own);
        SetWaitNotificationRequired();
    }

    /// <summary>The context that a program has set, if any. It gets the continuations.</summary>
    public SynchronizationContext? Own { get; }

    public override SynchronizationContext CreateCopy() => this;

    public override void OperationStarted() => Own?.OperationStarted();

    public override void OperationCompleted() => Own?.OperationCompleted();

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (Own is null || _process.IsOver)
        {
            _process.SpawnTask(() => d(state));
        }
        else
        {
            Own.Post(d, state);
        }
    }

    public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        if (millisecondsTimeout == 0 || Fiber.Current is not { IsInRealWait: false } fiber)
        {
            return WaitHelper(waitHandles, waitAll, millisecondsTimeout);
        }
        var result = WaitHandle.WaitTimeout;
        fiber.IsInRealWait = true;
        if (!IsSignaled(0) && !fiber.Process.Scheduler.Locks.IsBlocked(fiber) && IsEnteringLock())
        {
            var patience = new Patience();
            while (!IsSignaled(Patience.PollMs) && patience.SpentMs < ForeignLockMs)
            {
                patience.Poll(isIdle: true);
            }
        }
        fiber.IsInRealWait = false;
        if (result == WaitHandle.WaitTimeout)
        {
            if (OperatingSystem.IsWindows())
            {
                // The end of the run throws through native frames. Wine 8 survives that once in a thread.
                FiberThread.Retire();
            }
            fiber.Process.WaitForProgram(() => IsSignaled(0), VirtualMs(fiber, millisecondsTimeout));
        }
        return result;

        bool IsSignaled(int realMs)
        {
            result = result == WaitHandle.WaitTimeout ? WaitHelper(waitHandles, waitAll, realMs) : result;
            return result != WaitHandle.WaitTimeout;
        }
    }

    /// <summary>Returns the virtual time that is left of a timeout; -1 for none.</summary>
    public static long VirtualMs(Fiber fiber, int timeoutMs) => timeoutMs switch
    {
        < 0 => -1,
        > UntilDeadlineMs / 2 and <= UntilDeadlineMs when fiber.Deadline is { } deadline =>
            Math.Max(0, deadline.MsSince(fiber.Process.Shard.Now)),
        _ => (timeoutMs + TimeoutStepMs - 1L) / TimeoutStepMs * TimeoutStepMs,
    };

    private static bool IsEnteringLock() => new StackTrace().GetFrames().Take(LockFrames).Any(static frame =>
        frame.GetMethod() is { DeclaringType.Name: nameof(Monitor) or nameof(Lock) } method
        && method.Name.Contains("Enter", StringComparison.Ordinal));
}
