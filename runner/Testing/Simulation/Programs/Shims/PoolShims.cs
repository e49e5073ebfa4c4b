using System;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Threading;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Runs the items of the thread pool as fibers.</summary>
[Replaces(typeof(ThreadPool))]
internal static class PoolShims
{
    private static readonly ConditionalWeakTable<RegisteredWaitHandle, ManualResetEvent> Registered = [];

    public static bool QueueUserWorkItem(WaitCallback work) => QueueUserWorkItem(work, null);

    public static bool QueueUserWorkItem(WaitCallback work, object? state) =>
        Queue(InContext(() => work(state)));

    public static bool QueueUserWorkItem<T>(Action<T> work, T state, bool prefersLocal) =>
        Queue(InContext(() => work(state)));

    public static bool UnsafeQueueUserWorkItem(WaitCallback work, object? state) => Queue(() => work(state));

    public static bool UnsafeQueueUserWorkItem<T>(Action<T> work, T state, bool prefersLocal) =>
        Queue(() => work(state));

    public static bool UnsafeQueueUserWorkItem(IThreadPoolWorkItem work, bool prefersLocal) =>
        Queue(work.Execute);

    public static bool SetMinThreads(int workers, int ports) => true;

    public static bool SetMaxThreads(int workers, int ports) => true;

    [Intercepts("System.Threading.ThreadPool::*RegisterWaitForSingleObject")]
    public static object? RegisterWait(MethodBase method, object? self, object?[] arguments)
    {
        var (handle, callback) = ((WaitHandle)arguments[0]!, (WaitOrTimerCallback)arguments[1]!);
        var ms = arguments[3] is TimeSpan time
            ? (int)time.TotalMilliseconds
            : unchecked((int)Convert.ToInt64(arguments[3], null));
        var registration =
            (RegisteredWaitHandle)RuntimeHelpers.GetUninitializedObject(typeof(RegisteredWaitHandle));
        var ended = Registered.GetValue(registration, static _ => new ManualResetEvent(false));
        Queue(InContext(() =>
        {
            while (!handle.SafeWaitHandle.IsClosed
                && WaitHandle.WaitAny([ended, handle], WaitShims.Exact(ms)) is > 0 and var index)
            {
                callback(arguments[2], index == WaitHandle.WaitTimeout);
                _ = arguments[4] is true && ended.Set();
            }
        }));
        return registration;
    }

    [Replaces(typeof(RegisteredWaitHandle))]
    public static bool Unregister(RegisteredWaitHandle self, WaitHandle? done)
    {
        (done as EventWaitHandle)?.Set();
        return Registered.TryGetValue(self, out var ended) && ended.Set();
    }

    /// <summary>Binds the work to the caller's AsyncLocal values.</summary>
    internal static Action InContext(Action work) => ExecutionContext.Capture() is { } context
        ? () => ExecutionContext.Run(context, _ => work(), null)
        : work;

    private static bool Queue(Action work)
    {
        ProgramProcess.Current.Host.Process.SpawnTask(work);
        return true;
    }
}
