using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Accesses;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// One piece of a service's code on a thread: its main method, a continuation, a timer callback or a thread
/// pool item. A fiber runs only between <see cref="Run"/> and its next <see cref="Yield"/> or its end. The
/// simulator's thread waits meanwhile, so only one thread of a run is active.
/// </summary>
internal sealed class Fiber
{
    public const string Spins = "has run for a long real time without waiting. No other code runs meanwhile, "
        + "so a loop that spins never ends. Wait for a task or a delay instead.";

    // A thread that spins before a wait looks asleep too, but not for so many polls in a row.
    private const int SleepPollsMin = 10;
    private const int QuickTries = 8;
    private const int AfterEscapeMs = 1_000;

    [ThreadStatic]
    private static Fiber? _current;

    private static long _pooledCount;

    private readonly Baton _turn = new();
    private readonly Baton _yielded = new();
    private readonly string? _poolName;    // the name of the pool thread while it runs this fiber
    private FiberState _state;
    private Action? _body;                 // null once started, and for a thread pool item
    private volatile Thread? _thread;
    private volatile bool _hasEnded;
    private volatile bool _awaitsServer;

    /// <param name="process">The process that the code belongs to.</param>
    /// <param name="body">The code; null for an item that the code has queued to the thread pool.</param>
    public Fiber(ServiceProcess process, Action? body)
    {
        Process = process;
        Causes = process.Chains is { } chains ? new Causality(chains) : null;
        Trail = process.Scheduler.Timers is null ? null : new AccessTrail();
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

    /// <summary>True for a task, which a real thread pool could run before or after other tasks.</summary>
    public bool IsTask { get; init; }

    /// <summary>The end of the blocking wait that rewritten code has last begun.</summary>
    public Instant? Deadline { get; set; }

    /// <summary>The locks that rewritten code has entered. It may have left them since.</summary>
    public List<object> Locks => field ??= [];

    /// <summary>Null unless the run learns which accesses can race.</summary>
    public Causality? Causes { get; }

    /// <summary>Null unless the run may hold threads.</summary>
    public AccessTrail? Trail { get; private set; }

    /// <summary>The length of the last timer whose expiry has led to this fiber; 0 for none.</summary>
    public long CausingTimerTicks { get; set; }

    /// <summary>Null unless the fiber that has started or woken this one knew it.</summary>
    public WorkStart? Work { get; set; }

    /// <summary>The number of static constructors that the fiber is in.</summary>
    public int InitializerDepth { get; set; }

    /// <summary>How many exceptions the fiber has been given or has caught after the run.</summary>
    public int UnwindCount { get; set; }

    public bool HasHung { get => Volatile.Read(ref field); private set; }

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
            CultureScope.SetInvariant();    // for an item without a context; the pool resets it
            SynchronizationContext.SetSynchronizationContext(fiber.Process.Context);
        }
    }

    /// <summary>
    /// Runs code that uses real threads and locks, and whose result does not depend on them.
    /// </summary>
    public static T Outside<T>(Func<T> code)
    {
        if (Current is not { } fiber)
        {
            return code();
        }
        var (result, wasInRealWait) = (default(T), fiber.IsInRealWait);
        ExecutionContext.Run(fiber.Process.Scheduler.CleanContext, RunDetached, null);
        return result!;

        void RunDetached(object? state)
        {
            SynchronizationContext.SetSynchronizationContext(null);
            (_current, fiber.IsInRealWait) = (null, true);
            try
            {
                result = code();
            }
            finally
            {
                (_current, fiber.IsInRealWait) = (fiber, wasInRealWait);
            }
        }
    }

    /// <summary>Like <see cref="Outside"/>, for a wait that has its own limit, and so is no hang.</summary>
    public static T AwaitServer<T>(Func<T> code)
    {
        var fiber = Current;
        fiber?._awaitsServer = true;
        try
        {
            return Outside(code);
        }
        finally
        {
            fiber?._awaitsServer = false;
        }
    }

    public void Become(FiberState next)
    {
        var isAllowed = (_state, next) is (FiberState.New or FiberState.Waiting, FiberState.Ready)
            or (FiberState.Ready or FiberState.GivingWay, FiberState.Running)
            or (FiberState.Running, FiberState.Waiting or FiberState.GivingWay or FiberState.Ended);
        Process.Scheduler.AssertTransition(isAllowed, _state, next);
        _state = next;
    }

    /// <summary>Lets the fiber run until it yields or ends. Returns why it did neither, or null.</summary>
    public string? Run()
    {
        Process.Scheduler.TurnCount++;
        Become(FiberState.Running);
        if (_body is { } body)
        {
            _body = null;
            FiberThread.Run(() => Execute(body));
        }
        else
        {
            _turn.Pass();
        }
        var problem = AwaitTurnEnd();
        if (HasEnded)
        {
            Become(FiberState.Ended);
        }
        if (IsPooled && HasEnded)
        {
            // The idle pool thread still refers to this fiber, and must not keep the run in memory.
            (_hasEnded, Process) = (true, null!);
            Locks.Clear();
            Trail = null;
        }
        return problem;
    }

    /// <summary>Called on the fiber's thread. Returns when the simulator gives it the next turn.</summary>
    public void Yield()
    {
        IsInRealWait = true;
        _yielded.Pass();
        WaitForTurn();
    }

    private bool IsAsleep =>
        !IsInRealWait && _thread?.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin) == true;

    private string? AwaitTurnEnd()
    {
        var (patience, tries, sleepPolls, scheduler) = (new Patience(), 0, 0, Process.Scheduler);
        Patience? afterEscape = null;

        // Nothing signals the end of a pool item.
        while (!_yielded.Take(IsPooled ? Math.Sign(++tries / QuickTries) : Patience.PollMs)
            && !(IsPooled && HasEnded))
        {
            // The run has failed, and Thread.Join on the escaped thread would neither end nor look asleep.
            afterEscape ??= scheduler.Escape is null || Debugger.IsAttached ? null : new Patience();
            if (afterEscape is not null && afterEscape.Poll(isIdle: true) && !IsInRealWait
                && afterEscape.SpentMs > AfterEscapeMs)
            {
                HasHung = true;
                return Spins;
            }
            var isAsleep = IsAsleep;
            if (Debugger.IsAttached || _awaitsServer || !patience.Poll(isIdle: false))
            {
                continue;
            }
            sleepPolls = isAsleep ? sleepPolls + 1 : 0;
            scheduler.SleptMs += sleepPolls >= SleepPollsMin ? Patience.PollMs : 0;
            if (sleepPolls >= SleepPollsMin && scheduler.SleptMs > scheduler.HangMs / 2 && !IsInterrupted)
            {
                IsInterrupted = true;
                _thread!.Interrupt();
            }
            else if (patience.SpentMs > scheduler.HangMs)
            {
                HasHung = true;
                return Spins;
            }
        }
        return null;
    }

    private void WaitForTurn()
    {
        IsInRealWait = true;
        _turn.Take();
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
            _current = null;    // an idle thread must not keep the run in memory
            SynchronizationContext.SetSynchronizationContext(null);
            _hasEnded = true;
            _yielded.Pass();
        }
    }
}

/// <summary>The place of a fiber in the scheduler.</summary>
/// <remarks>
/// <code>
/// New, Waiting      > Ready                       it is queued, or its condition holds
/// Ready, GivingWay  > Running                     it gets the turn
/// Running           > Waiting, GivingWay, Ended   it blocks, a fault stops its machine, or it returns
/// </code>
/// </remarks>
internal enum FiberState
{
    New,
    Ready,
    Running,
    Waiting,
    GivingWay,
    Ended,
}
