using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>Gives the ready fibers of one process their turns, on the shard of its machine.</summary>
internal sealed class ReadyFibers(ServiceProcess process) : IWork
{
    private const long DrainToken = 0;
    private const long TimeoutToken = 1;
    private const int FibersPerInstantMax = 200_000;

    // A program may yield in a loop. After so many fibers in a row, each few further ones take time.
    private const int FibersUntilBusy = 5_000;
    private const int BusyFibers = 20;
    private const int BusyMs = 20;

    private readonly List<Fiber> _ready = [];
    private bool _isPosted;
    private bool _givesWay;
    private bool _isBusy;
    private TimerId _busyTimer;

    public IEnumerable<Fiber> All => _ready;

    /// <summary>The fiber that gets the next turn if it is ready, instead of the usual one.</summary>
    public Fiber? Preferred { get; set; }

    private SimShard Shard => process.Shard;

    private FiberScheduler Scheduler => process.Scheduler;

    public void Add(Fiber fiber)
    {
        fiber.Become(FiberState.Ready);
        _ready.Add(fiber);
        Wake();
    }

    /// <summary>Lets the shard do its other work, and then continues with this fiber.</summary>
    public void AddGivingWay(Fiber fiber)
    {
        _givesWay = true;
        fiber.Become(FiberState.GivingWay);
        _ready.Insert(0, fiber);
    }

    /// <summary>Schedules a check of the conditions that fibers wait for.</summary>
    public void Wake()
    {
        if (!_isPosted)
        {
            _isPosted = true;
            Shard.Post(this, DrainToken);
        }
    }

    /// <summary>Like <see cref="Wake"/>, at a later time.</summary>
    public TimerId WakeAt(Instant time) => Shard.SetTimer(time, this, TimeoutToken);

    void IWork.Run(long token)
    {
        var wasPosted = _isPosted && token != DrainToken;
        _isPosted = true;    // this loop also runs the fibers that become ready meanwhile
        CheckWaiting(waker: null);
        for (var count = 0; HasTurn(); count++)
        {
            var fiber = Take();
            var problem = fiber.Run() ?? (count < FibersPerInstantMax
                ? null
                : "never waits, so virtual time cannot advance. Put a delay into its loop.");
            if (problem is not null)
            {
                Scheduler.OnEscape($"{process.Name} {problem}");
                continue;
            }
            CheckWaiting(fiber);
            if (process.Entry is not null && count >= (_isBusy ? BusyFibers : FibersUntilBusy))
            {
                Shard.Cancel(_busyTimer);
                (_isBusy, _busyTimer) = (true, WakeAt(Shard.Now.PlusMs(BusyMs)));
                break;
            }
        }
        _isBusy &= _ready.Count > 0;
        (_isPosted, var resumes, _givesWay) = (wasPosted, _givesWay && process.IsAlive, false);
        if (resumes)
        {
            Wake();
        }
    }

    private bool HasTurn() => process.IsAlive && Scheduler.CanContinue() && _ready.Count > 0 && !_givesWay;

    private void CheckWaiting(Fiber? waker)
    {
        Scheduler.CheckWaiting(waker);
        if (process.Watcher?.TryEndHold() == true)
        {
            Scheduler.CheckWaiting();
        }
    }

    private Fiber Take()
    {
        (var preferred, Preferred) = (Preferred, null);
        if (preferred is not null && _ready.Remove(preferred))
        {
            return preferred;
        }
        var index = Scheduler.ShufflesTasks && _ready.Count > 1
            ? Shard.Random("tasks").Below(_ready.Count)
            : 0;
        index = _ready[index].IsTask ? index : _ready.FindIndex(static one => !one.IsTask);
        var fiber = _ready[index];
        _ready.RemoveAt(index);
        return fiber;
    }
}
