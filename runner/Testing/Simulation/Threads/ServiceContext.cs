using System;
using System.Diagnostics;
using System.Linq;
using System.Threading;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The synchronization context of a service. It turns continuations into fibers. It also lets the simulator
/// continue while a fiber blocks on a task, a semaphore, an event or a lock.
/// </summary>
internal sealed class ServiceContext : SynchronizationContext
{
    // The runtime subtracts real time from some timeouts. Rounding up removes that influence.
    private const int TimeoutStepMs = 100;

    // A lock that is free within this time was held outside the simulation, for example by another test.
    private const int ForeignLockMs = 1_000;
    private const int LockFrames = 6;

    private readonly ServiceProcess _process;

    public ServiceContext(ServiceProcess process)
    {
        _process = process;
        SetWaitNotificationRequired();
    }

    public override SynchronizationContext CreateCopy() => this;

    public override void Post(SendOrPostCallback d, object? state) => _process.Spawn(() => d(state));

    public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        if (millisecondsTimeout == 0 || Fiber.Current is not { IsInRealWait: false } fiber)
        {
            return WaitHelper(waitHandles, waitAll, millisecondsTimeout);
        }
        fiber.IsInRealWait = true;
        var result = WaitHelper(waitHandles, waitAll, IsEnteringLock() ? ForeignLockMs : 0);
        fiber.IsInRealWait = false;
        if (result == WaitHandle.WaitTimeout)
        {
            var steps = (millisecondsTimeout + TimeoutStepMs - 1L) / TimeoutStepMs;
            fiber.Process.WaitUntil(IsSignaled, millisecondsTimeout < 0 ? -1 : steps * TimeoutStepMs);
        }
        return result;

        bool IsSignaled()
        {
            result = result == WaitHandle.WaitTimeout ? WaitHelper(waitHandles, waitAll, 0) : result;
            return result != WaitHandle.WaitTimeout;
        }
    }

    private static bool IsEnteringLock() => new StackTrace().GetFrames().Take(LockFrames).Any(static frame =>
        frame.GetMethod() is { DeclaringType.Name: nameof(Monitor) or nameof(Lock) } method
        && method.Name.Contains("Enter", StringComparison.Ordinal));
}
