using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Passes control between the simulator and the fibers of one run. Fibers run in the order in which they
/// became ready or in one that the seed chooses, inside an event of their machine. Virtual time stands still
/// meanwhile.
/// </summary>
internal sealed class FiberScheduler
{
    private const int PlaceWaitMs = 1_000;

    [ThreadStatic]
    private static FiberScheduler? _ofThisThread;

    private readonly World _world;
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly List<(Fiber Fiber, Func<bool> Condition)> _waiting = [];
    private readonly List<ServiceProcess> _processes = [];
    private readonly Queue<TestWorkItem> _testItems = new();
    private string? _escape;
    private string? _place;    // lines of a stack trace
    private volatile bool _isOver;

    public FiberScheduler(World world)
    {
        _world = world;
        RuntimeWatcher.Start();
        _ofThisThread = this;
    }

    /// <summary>The scheduler of the test that runs on the calling thread, or null.</summary>
    public static FiberScheduler? OfThisThread => _ofThisThread;

    /// <summary>True once the run has ended. Code of services then only unwinds.</summary>
    public bool IsOver => _isOver;

    /// <summary>Describes the first action of a service that the simulator could not control.</summary>
    public string? Escape => Volatile.Read(ref _escape);

    /// <summary>Whether the calling thread is the simulator's or has the turn.</summary>
    public bool IsUnderControl =>
        Environment.CurrentManagedThreadId == _thread || Fiber.Current?.Process.Scheduler == this;

    /// <summary>True to let the seed choose which of a service's ready tasks runs next.</summary>
    public bool ShufflesTasks { get; set; }

    /// <summary>A turn hangs after this time, as <see cref="Patience"/> counts it.</summary>
    public int HangMs { get; set; } = 30_000;

    /// <summary>
    /// How long fibers have slept in real time. Half of <see cref="HangMs"/> is a hang too.
    /// </summary>
    public long SleptMs { get; set; }

    /// <summary>The context of the test's thread, in which each fiber starts.</summary>
    public ExecutionContext CleanContext { get; } = ExecutionContext.Capture()!;

    public long TurnCount { get; set; }

    public FiberLocks Locks { get; } = new();

    /// <summary>Null unless the run may hold threads.</summary>
    public PendingTimers? Timers { get; init; }

    public void Add(ServiceProcess process) => _processes.Add(process);

    /// <summary>Notes that the test's thread has queued an item to the thread pool.</summary>
    public TestWorkItem AddTestItem()
    {
        var item = new TestWorkItem();
        _testItems.Enqueue(item);
        return item;
    }

    /// <summary>Makes the fibers ready that the test has woken, in the order of its calls.</summary>
    public void SettleTestItems()
    {
        while (_testItems.TryDequeue(out var item))
        {
            var fiber = item.Settle();
            fiber?.Process.Ready.Add(fiber);
        }
    }

    /// <summary>Thread-safe. The run fails at its next step.</summary>
    public void OnEscape(string words, string place = "")
    {
        Interlocked.CompareExchange(ref _escape, words, null);
        Interlocked.CompareExchange(ref _place, place.Length > 0 ? place : null, null);
    }

    /// <summary>
    /// Fails the run as a bug of Testbed. It does not throw, because the service would catch the exception or
    /// be blamed for it. After an escape and after the run, threads no longer keep the rules.
    /// </summary>
    public void Assert(bool holds, [CallerArgumentExpression(nameof(holds))] string rule = "")
    {
        if (!holds && !IsOver && Escape is null)
        {
            _world.Fail(new BrokenPromise(WorldPromises.Assertion, $"assertion failed: {rule}"), NodeId.None);
        }
    }

    /// <summary>Like <see cref="Assert"/>, for a step of a state machine.</summary>
    public void AssertTransition<TState>(bool isAllowed, TState from, TState to)
        where TState : struct, Enum =>
        Assert(isAllowed, isAllowed ? "" : $"a {typeof(TState).Name} never goes from {from} to {to}");

    /// <summary>Called on the fiber's thread. Returns when the condition holds or the run is over.</summary>
    public void Park(Fiber fiber, Func<bool> condition)
    {
        fiber.Become(FiberState.Waiting);
        _waiting.Add((fiber, condition));
        Locks.YieldHolding(fiber);
    }

    /// <summary>Makes the fibers ready whose conditions hold.</summary>
    /// <param name="waker">The fiber whose turn has just ended, if any.</param>
    public void CheckWaiting(Fiber? waker = null)
    {
        for (var index = 0; index < _waiting.Count; index++)
        {
            var (fiber, condition) = _waiting[index];
            if (fiber.Process.IsAlive && condition())
            {
                _waiting.RemoveAt(index--);
                fiber.Causes?.Join(waker?.Causes?.Stamp);
                fiber.Work = waker?.Work ?? fiber.Work;
                fiber.Process.Ready.Add(fiber);
            }
        }
    }

    /// <summary>Fails the run if a service has escaped. Returns false if the run has failed.</summary>
    public bool CanContinue()
    {
        if (Escape is { } words && _world.Violation is null)
        {
            // A new thread is noticed before it runs, and shows its place only when it calls the host.
            var patience = new Patience();
            SpinWait.SpinUntil(() => Volatile.Read(ref _place) is not null
                || (patience.Poll(isIdle: true) && patience.SpentMs > PlaceWaitMs));
            _world.Fail(new BrokenPromise(ScenarioPromises.Controlled, words + _place), NodeId.None);
        }
        return _world.Violation is null;
    }

    /// <summary>
    /// Call before blaming the test or a service. Returns false if the run has failed already, or fails now
    /// because a service has started a thread. The work of such a thread would be missing.
    /// </summary>
    public bool CanBlame() => _world.Violation is null && Fiber.Outside(() =>
    {
        NewThreads.AwaitStarts();
        return CanContinue();
    });

    /// <summary>
    /// Frees the threads of all fibers, including those of killed processes. Their calls now throw. This
    /// comes after the test's assertions, so that no finally block of a killed process affects the result.
    /// </summary>
    public void End()
    {
        SettleTestItems();
        (_isOver, _ofThisThread) = (true, null);
        var fibers = _waiting.Select(static one => one.Fiber)
            .Concat(_processes.SelectMany(static process => process.Ready.All))
            .Where(static fiber => fiber.HoldsThread)
            .ToList();
        _processes.ForEach(static process => process.CancelAtEnd());

        // A fiber may need a lock of another one to unwind, so those with locks go first.
        fibers.OrderBy(fiber => !Locks.IsHolder(fiber)).ToList().ForEach(static fiber => fiber.Run());
        _processes.ForEach(static process => process.OnEnded());
    }
}
