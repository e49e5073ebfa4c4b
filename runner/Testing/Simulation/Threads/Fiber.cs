using System;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Threading;

namespace Testbed.Testing.Simulation;

/// <summary>
/// One piece of a service's code on a thread: its main method, a continuation, a timer callback or a thread
/// pool item. A fiber runs only between <see cref="Run"/> and its next <see cref="Yield"/> or its end. The
/// simulator's thread waits meanwhile, so only one thread of a run is active.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Its fields never create a wait handle or a timer.")]
internal sealed class Fiber
{
    private const int PollMs = 20;
    private const int SleepMsMax = 200;
    private const int ArrivalMsMax = 5_000;
    private const int BusyMsMax = 30_000;

    [ThreadStatic]
    private static Fiber? _current;

    private static long _pooledCount;

    private readonly SemaphoreSlim _turn = new(0);
    private readonly SemaphoreSlim _yielded = new(0);
    private readonly string? _poolName;    // the name of the pool thread while it runs this fiber
    private Action? _body;                 // null once started, and for a thread pool item
    private volatile Thread? _thread;
    private volatile bool _hasEnded;

    /// <param name="process">The process that the code belongs to.</param>
    /// <param name="body">The code; null for an item that the code has queued to the thread pool.</param>
    public Fiber(ServiceProcess process, Action? body)
    {
        Process = process;
        _body = body;
        _poolName = body is null ? $"testbed fiber {Interlocked.Increment(ref _pooledCount)}" : null;
    }

    /// <summary>The fiber that this thread runs, or null.</summary>
    public static Fiber? Current => _current is { HasEnded: false } fiber ? fiber : null;

    public ServiceProcess Process { get; set; }

    /// <summary>True while this library blocks the thread, so that it is not reported as sleeping.</summary>
    public bool IsInRealWait { get; set; }

    /// <summary>True once the fiber was interrupted, to learn where it sleeps.</summary>
    public bool IsInterrupted { get; private set; }

    public bool IsPooled => _poolName is not null;

    /// <summary>False once it has ended, and for a body that has not started and can be dropped.</summary>
    public bool HoldsThread => _body is null && !HasEnded;

    /// <summary>The thread pool resets a thread's name when a work item has ended.</summary>
    public bool HasEnded => _hasEnded || (IsPooled && _thread is { } thread && thread.Name != _poolName);

    /// <summary>Called on a pool thread before each work item. A service's item waits for its turn.</summary>
    public static void OnDequeued(Fiber? fiber)
    {
        _current = fiber;
        if (fiber is not null)
        {
            Thread.CurrentThread.Name = fiber._poolName;
            fiber._thread = Thread.CurrentThread;
            fiber.WaitForTurn();
            SynchronizationContext.SetSynchronizationContext(fiber.Process.Context);
        }
    }

    /// <summary>Lets the fiber run until it yields or ends. Returns why it did neither, or null.</summary>
    public string? Run()
    {
        if (_body is { } body)
        {
            _body = null;
            FiberThread.Run(() => Execute(body));
        }
        else
        {
            _turn.Release();
        }
        var watch = Stopwatch.StartNew();
        var (spin, awakeAtMs) = (default(SpinWait), 0L);
        while (!_yielded.Wait(IsPooled ? 0 : PollMs) && !(IsPooled && HasEnded))
        {
            spin.SpinOnce(sleep1Threshold: 1_000);
            awakeAtMs = IsAsleep ? awakeAtMs : watch.ElapsedMilliseconds;
            if (!Debugger.IsAttached && Stall(watch.ElapsedMilliseconds, awakeAtMs) is { } problem)
            {
                return problem;
            }
        }
        return null;
    }

    /// <summary>Called on the fiber's thread. Returns when the simulator gives it the next turn.</summary>
    public void Yield()
    {
        IsInRealWait = true;
        _yielded.Release();
        WaitForTurn();
    }

    private bool IsAsleep =>
        !IsInRealWait && _thread?.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin) == true;

    private string? Stall(long elapsedMs, long awakeAtMs)
    {
        if (elapsedMs - awakeAtMs > SleepMsMax && !IsInterrupted)
        {
            IsInterrupted = true;
            _thread!.Interrupt();
        }
        if (IsPooled && _thread is null && elapsedMs > ArrivalMsMax && ThreadPool.PendingWorkItemCount == 0)
        {
            return "blocked a pool thread on a task, which that thread then ran by itself. Await the task "
                + "instead of calling Wait or Result, and use loops instead of Parallel.";
        }
        return elapsedMs > BusyMsMax
            ? $"ran for {BusyMsMax / 1_000} s of real time without waiting. No other code runs meanwhile, so "
                + "a loop that spins or sleeps never ends. Await a task or Task.Delay with host.Time instead."
            : null;
    }

    private void WaitForTurn()
    {
        IsInRealWait = true;
        _turn.Wait();
        IsInRealWait = false;
    }

    private void Execute(Action body)
    {
        (_current, _thread) = (this, Thread.CurrentThread);
        SynchronizationContext.SetSynchronizationContext(Process.Context);
        try
        {
            Process.Execute(body);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(null);
            _hasEnded = true;
            _yielded.Release();
        }
    }
}
