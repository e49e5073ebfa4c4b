using System;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using Testbed.Runner.Commands.Executable;

namespace Testbed.Runner.Commands.Sim;

/// <summary>
/// The synchronization context of a simulated run. The runtime calls it before the thread blocks on a
/// contended lock, an event, a semaphore or Task.Result, and the context throws. It also counts posted
/// continuations, which show that simulated code awaited a .NET Task. It cannot detect Thread.Sleep,
/// Thread.Join, spinning or synchronous file access; architecture tests forbid those in the engine.
/// </summary>
internal sealed class NoWaitContext : SynchronizationContext
{
    /// <summary>
    /// The longest permitted wait for a monitor. Only .NET library code enters monitors, because architecture
    /// tests forbid them in simulated code. Text and JSON formatting use process-wide pools, which another
    /// run or the runtime's pool trimming may lock. That wait is short unless the locking thread is
    /// preempted.
    /// </summary>
    private const int MonitorMaxMs = 5_000;

    private int _postedCount;    // written by whichever thread completes a task

    public NoWaitContext() => SetWaitNotificationRequired();

    /// <summary>The number of continuations posted to this context. They are never run.</summary>
    public int PostedCount => Volatile.Read(ref _postedCount);

    /// <summary>In native code, a monitor waits in a <see cref="Lock"/>.</summary>
    private static (Type Type, string Method) MonitorWait => ProgramVersion.IsSimulatorOnly
        ? (typeof(Lock), nameof(Lock.TryEnter))
        : (typeof(Monitor), nameof(Monitor.Enter));

    public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        var ended = IsMonitor()
            ? WaitHelper(waitHandles, waitAll, MonitorMaxMs)
            : WaitHandle.WaitTimeout;
        return ended != WaitHandle.WaitTimeout
            ? ended
            : throw new SimulationEscapeException("the run blocked its thread");
    }

    public override void Post(SendOrPostCallback d, object? state) => Interlocked.Increment(ref _postedCount);

    public override void Send(SendOrPostCallback d, object? state) => Interlocked.Increment(ref _postedCount);

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>
    /// Returns true if the thread waits in Monitor.Enter. Does not check that the caller is .NET library
    /// code, because inlined library methods do not appear on the stack.
    /// </summary>
    private static bool IsMonitor() => new StackTrace().GetFrames()
        .Select(DiagnosticMethodInfo.Create)
        .Any(static method => method?.DeclaringTypeName == MonitorWait.Type.FullName
            && method!.Name.StartsWith(MonitorWait.Method, StringComparison.Ordinal));
}
