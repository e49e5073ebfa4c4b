using System;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// A thread pool item that the test's own thread has queued. It may be the test's work, which runs freely.
/// It may also continue a service, for example after the test has released a semaphore. Such an item shows
/// itself by entering the service's execution context, and then becomes a fiber.
/// </summary>
internal sealed class TestWorkItem
{
    private const int SettleMsMax = 1_000;

    [ThreadStatic]
    private static TestWorkItem? _current;

    private static long _count;

    private readonly string _threadName = $"testbed item {Interlocked.Increment(ref _count)}";
    private readonly TaskCompletionSource<Fiber?> _fiber = new();
    private volatile Thread? _thread;

    /// <summary>The thread pool resets a thread's name when a work item has ended.</summary>
    private bool HasEnded => _thread is { } thread && thread.Name != _threadName;

    /// <summary>
    /// An item that is neither queued nor started was run by the thread that waited for it.
    /// </summary>
    private bool IsBlocked =>
        _thread?.ThreadState.HasFlag(ThreadState.WaitSleepJoin) ?? ThreadPool.PendingWorkItemCount == 0;

    /// <summary>Makes the current item a fiber and waits for its turn. False if there is no item.</summary>
    public static bool TryAdopt(ServiceProcess process)
    {
        var fiber = new Fiber(process, body: null);
        if (_current?._fiber.TrySetResult(fiber) != true)
        {
            return false;
        }
        Fiber.OnDequeued(fiber);
        return true;
    }

    /// <summary>Called on a pool thread before each work item; null if no test has queued it.</summary>
    public static void OnDequeued(TestWorkItem? item)
    {
        _current = item;
        if (item is not null)
        {
            Thread.CurrentThread.Name = item._threadName;
            item._thread = Thread.CurrentThread;
        }
    }

    /// <summary>Waits until it is clear whose work the item is. Returns null for the test's own.</summary>
    public Fiber? Settle()
    {
        var patience = new Patience();
        SpinWait.SpinUntil(() => _fiber.Task.IsCompleted || HasEnded
            || (patience.Poll(isIdle: IsBlocked) && patience.SpentMs > SettleMsMax));
        _fiber.TrySetResult(null);
        return _fiber.Task.Result;
    }
}
