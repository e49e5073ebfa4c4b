using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Foundation;
using Testbed.Sim;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// One incarnation of a service on a simulated machine. Bridges the service's blocking and asynchronous calls
/// to the client library, which runs on the machine's shard.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Its fields never create a wait handle or a timer.")]
internal sealed class ServiceProcess
{
    private const int ThrowsAtEndMax = 100;

    private const string OwnThread =
        "runs code on a thread of its own, at the same time as other code. Use Task.Run instead of "
        + "new Thread or TaskCreationOptions.LongRunning, and host.Stopping to end the service.";

    // Flows into all code that a service starts, so that code on a foreign thread is noticed.
    private static readonly AsyncLocal<ServiceProcess?> Owner = new(OnOwnerChanged);

    private readonly List<Instant> _callStarts = [];    // of the client calls that have no result yet
    private readonly CancellationTokenSource _stopping = new();
    private readonly Action<Exception> _onException;
    private int _throwsAtEnd;

    /// <param name="name">The service's name, for messages.</param>
    /// <param name="shard">The machine's current incarnation.</param>
    /// <param name="scheduler">The scheduler of the run.</param>
    /// <param name="onException">Called on a fiber with an exception that the service did not handle.</param>
    public ServiceProcess(
        string name, SimShard shard, FiberScheduler scheduler, Action<Exception> onException)
    {
        (Name, Shard, Scheduler, _onException) = (name, shard, scheduler, onException);
        Context = new ServiceContext(this);
        Ready = new ReadyFibers(this);
        scheduler.Add(this);
        shard.Died += OnEnded;
    }

    /// <summary>The process whose code runs on this thread, also after the run; or null.</summary>
    public static ServiceProcess? Current => Fiber.Current?.Process ?? Owner.Value;

    /// <summary>Called once, when the process dies or the run has ended.</summary>
    public Action? Ended { get; set; }

    /// <summary>The state that rewritten code finds in this process.</summary>
    public IProcessState? State { get; set; }

    /// <inheritdoc cref="IProcessState.Entry"/>
    public Assembly? Entry => State?.Entry;

    /// <summary>Null unless this is a program whose run looks for races.</summary>
    public IThreadWatcher? Watcher { get; set; }

    /// <summary>Null unless the run learns which accesses can race.</summary>
    public CausalChains? Chains { get; set; }

    /// <summary>The branches that a program's own code has taken since its last call.</summary>
    public HashSet<int> Branches { get; } = [];

    public string Name { get; }

    public SimShard Shard { get; }

    public FiberScheduler Scheduler { get; }

    public ServiceContext Context { get; }

    /// <summary>How long the oldest unfinished client call has waited; 0 if there is none.</summary>
    public long LongestCallMs => _callStarts is [var oldest, ..] ? Shard.Now.MsSince(oldest) : 0;

    public bool IsAlive => Shard.IsAlive;

    public bool IsOver => Scheduler.IsOver;

    public CancellationToken Stopping => _stopping.Token;

    public ReadyFibers Ready { get; }

    /// <summary>
    /// Keeps the undisposed timers reachable after a kill. Otherwise the finalizer of a PeriodicTimer would
    /// continue the killed service.
    /// </summary>
    public HashSet<ITimer> Timers { get; } = [];

    /// <summary>Queues code of the service. Such pieces start in the order of the calls.</summary>
    public Fiber Spawn(Action body) => Queue(new Fiber(this, body));

    /// <summary>Queues a task of the service. A null body stands for an item in the thread pool.</summary>
    public Fiber SpawnTask(Action? body) => Queue(new Fiber(this, body) { IsTask = true });

    /// <summary>Called on a fiber. Returns when the machine runs again, and never after a crash.</summary>
    public void GiveWay()
    {
        Enter();
        Ready.AddGivingWay(Fiber.Current!);
        Scheduler.Locks.YieldHolding(Fiber.Current!);
        ThrowIfOver();
    }

    public void OnEnded()
    {
        (var handlers, Ended) = (Ended, null);
        handlers?.Invoke();
    }

    /// <inheritdoc cref="ReadyFibers.Wake"/>
    public void Wake() => Ready.Wake();

    public void BeginStop() => Spawn(_stopping.Cancel);

    /// <summary>Ends loops that catch all exceptions until the service is told to stop.</summary>
    public void CancelAtEnd() => _ = _stopping.CancelAsync();

    /// <summary>
    /// Call first in each method of a client. Returns only if the caller may use the shard.
    /// </summary>
    public void Enter()
    {
        var fiber = Fiber.Current;
        if (!IsOver && Owner.Value is not null && !Scheduler.IsUnderControl)
        {
            OnEscape(OwnThread);
            Block();
        }
        if (!IsOver && fiber?.Process.Scheduler != Scheduler)
        {
            throw new InvalidOperationException(
                "A simulated client works only in code that cluster.Run or cluster.Call has started.");
        }
        if (!IsOver && fiber!.Process != this)
        {
            fiber.Process = this;
            if (!IsAlive)
            {
                Scheduler.Park(fiber, static () => false);
            }
        }
        ThrowIfOver();
    }

    /// <summary>Blocks the fiber. Returns false after the timeout, which is negative for none.</summary>
    public bool WaitUntil(Func<bool> condition, long timeoutMs = -1)
    {
        Enter();
        if (condition() || timeoutMs == 0)
        {
            return condition();
        }
        var deadline = timeoutMs < 0 ? Instant.Never : Shard.Now.PlusMs(timeoutMs);
        var timer = timeoutMs < 0 ? default : Ready.WakeAt(deadline);
        while (!condition() && Shard.Now < deadline)
        {
            Scheduler.Park(Fiber.Current!, () => condition() || Shard.Now >= deadline);
            ThrowIfOver();
        }
        Shard.Cancel(timer);
        return condition();
    }

    /// <summary>Blocks the fiber until the task has ended.</summary>
    public T Wait<T>(Task<T> task)
    {
        WaitUntil(() => task.IsCompleted);
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Runs a call of the client library, and blocks the fiber until it has a result.</summary>
    public T Call<T>(Func<EngineTask<T>> call)
    {
        Enter();
        var (isDone, result) = (false, default(T));
        _ = Follow(() => Counted(call), value => (isDone, result) = (true, value));
        WaitUntil(() => isDone);
        return result!;
    }

    /// <summary>Starts a call of the client library. A fiber converts its result and ends the task.</summary>
    public Task<TResult> Begin<T, TResult>(Func<EngineTask<T>> call, Func<T, TResult> convert)
    {
        Enter();
        var done = new TaskCompletionSource<TResult>();
        _ = Follow(() => Counted(call), value => Spawn(() =>
        {
            try
            {
                done.SetResult(convert(value));
            }
            catch (KafkaException error)
            {
                done.SetException(error);
            }
        }));
        return done.Task;
    }

    /// <summary>
    /// Starts a call, passes on its result on the shard, and then wakes the waiting fibers.
    /// </summary>
    public async EngineTask Follow<T>(Func<EngineTask<T>> call, Action<T> onResult)
    {
        onResult(await call());
        Wake();
    }

    /// <summary>Called on a fiber's thread to run its code.</summary>
    public void Execute(Action body) => ExecutionContext.Run(
        Scheduler.CleanContext,
        _ =>
        {
            Owner.Value = this;
            try
            {
                body();
            }
            catch (Exception error)
            {
                OnException(error);
            }
        },
        null);

    public void OnException(Exception error)
    {
        if (!IsOver && Scheduler.Escape is null)
        {
            _onException(error);
        }
    }

    /// <summary>Reports an action that the simulator cannot control, with its place in the code.</summary>
    public void OnEscape(string words)
    {
        if (!IsOver)
        {
            // Finding the place is slow, and the run must not go on meanwhile.
            Scheduler.OnEscape($"{Name} {words}");
            Scheduler.OnEscape($"{Name} {words}", CodePlace.Of(new StackTrace(fNeedFileInfo: true)));
        }
    }

    private Fiber Queue(Fiber fiber)
    {
        if (!Scheduler.IsUnderControl)
        {
            OnEscape("was continued from outside the simulation. Replace real I/O with in-memory fakes.");
        }
        else if (!IsOver)
        {
            fiber.Causes?.Join(Fiber.Current?.Causes?.Stamp);
            fiber.CausingTimerTicks = Fiber.Current?.CausingTimerTicks ?? 0;
            fiber.Work = WorkStart.Current;
            Ready.Add(fiber);
        }
        return fiber;
    }

    private static void OnOwnerChanged(AsyncLocalValueChangedArgs<ServiceProcess?> change)
    {
        if (change.CurrentValue is { Scheduler.IsUnderControl: false } process
            && (process.IsOver || !TestWorkItem.TryAdopt(process)))
        {
            process.OnEscape(OwnThread);
        }
    }

    /// <summary>
    /// Unwinds the thread after the run. The thread stays blocked instead if its code keeps catching the
    /// exception, or if no task would catch it. An unhandled exception would end the test process.
    /// </summary>
    private void ThrowIfOver()
    {
        if (!IsOver)
        {
            return;
        }
        var fiber = Fiber.Current;
        var isCaught = fiber is { IsPooled: false } || CodePlace.IsInTask(new StackTrace());
        var count = fiber is null ? Interlocked.Increment(ref _throwsAtEnd) : ++fiber.UnwindCount;
        if (isCaught && count <= ThrowsAtEndMax)
        {
            throw new RunOverException(Stopping);
        }
        fiber?.Yield();
        Block();
    }

    private static void Block()
    {
        Thread.CurrentThread.IsBackground = true;
        Thread.Sleep(Timeout.Infinite);
    }

    private async EngineTask<T> Counted<T>(Func<EngineTask<T>> call)
    {
        var start = Shard.Now;
        _callStarts.Add(start);
        try
        {
            return await call();
        }
        finally
        {
            _callStarts.Remove(start);
        }
    }
}

/// <summary>Unwinds the threads of services after a run.</summary>
internal sealed class RunOverException(CancellationToken stopping)
    : OperationCanceledException("The simulated run is over.", stopping);
