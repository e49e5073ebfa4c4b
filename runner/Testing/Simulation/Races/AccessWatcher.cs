using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Races;

/// <summary>Carries out the holds of one start of a program, and notices their rivals.</summary>
internal sealed class AccessWatcher : IThreadWatcher
{
    private const int AccessesPerTurnMax = 5_000;    // a thread with more may spin until a held one goes on

    private readonly ProcessHost _host;
    private readonly ThreadHolds _holds;
    private readonly PairFinder? _finder;
    private readonly HoldStory _story;
    private readonly List<ThreadHold> _held = [];    // the oldest first
    private ThreadHold? _clockStopper;
    private int _stoppedCount;    // the threads that are held, or have not had a turn since
    private int _accessCount;    // in this turn, while a thread is stopped
    private bool _isComparing;    // keys and comparers may have probes too

    public AccessWatcher(ProcessHost host, ThreadHolds holds)
    {
        (_host, _holds) = (host, holds);
        _finder = holds.Pairs is { } pairs ? new PairFinder(host, pairs) : null;
        _story = new HoldStory(host);
        Process.Scheduler.Timers?.Added += ScheduleChecks;
        Process.Ended += OnProcessEnded;
    }

    public long ClockLagTicks =>
        _clockStopper is { } hold ? Instant.Min(Now, hold.EndsAt).Ticks - hold.BeganAt.Ticks : 0;

    private ServiceProcess Process => _host.Process;

    private PendingTimers Timers => Process.Scheduler.Timers!;

    private Instant Now => _host.World.Now;

    public void OnAccess(Fiber fiber, in MemoryAccess access)
    {
        if (_isComparing || !_host.Calls.IsLive)
        {
            return;
        }
        var nth = _holds.Visit(access.Site);
        if (_holds.MayHold)
        {
            HoldIfDue(fiber, access, nth);
        }
        if (_stoppedCount > 0)
        {
            InterruptSpin(fiber);
            PassHeldThreads(fiber, access);
        }
        fiber.Trail?.Add(access);
        _finder?.OnAccess(fiber, access, nth);
    }

    public bool TryEndHold()
    {
        _accessCount = 0;
        ThreadHold? due = null;
        foreach (var hold in _held)
        {
            var dueAt = DueTimeOf(hold);
            if (due is null && IsDue(hold, dueAt))
            {
                due = hold;
            }
            else
            {
                ScheduleCheck(hold, dueAt);
            }
        }
        if (due is not null)
        {
            End(due);
            Process.Ready.Preferred ??= due.Fiber;
        }
        return due is not null;
    }

    private void HoldIfDue(Fiber fiber, in MemoryAccess access, int nth)
    {
        var fault = _holds.FaultAt(_host, access.Site, nth, isHolding: _held.Count > 0)
            ?? Chosen(fiber, access.Site, nth);
        if (fault is not null && HoldablePlace.Contains(fiber))
        {
            Hold(new ThreadHold(fault, fiber, access, Now) { Nth = nth, Node = Process.Shard.Id.Node.Value });
        }
        else if (fault is not null)
        {
            _holds.OnRefused(fault);
        }
    }

    private HeldThread? Chosen(Fiber fiber, AccessSite site, int nth) =>
        _holds.Chooser is { } chooser && chooser.IsChoicePoint(_host, site)
            ? chooser.Choose(_host, [fiber, .. OtherThreads()], site, nth)
            : null;

    /// <summary>
    /// Fibers that are no tasks must start in order, so only the first of them can be next.
    /// </summary>
    private IEnumerable<Fiber> OtherThreads() => Process.Ready.All.Where(static one => !one.IsTask).Take(1)
        .Concat(Process.Ready.All.Where(static one => one.IsTask))
        .Concat(_held.Select(static hold => hold.Fiber));

    private void Hold(ThreadHold hold)
    {
        var next = Process.Ready.Preferred = OtherThreads().ElementAtOrDefault(hold.Fault.Next - 1);
        if (_holds.Control is { } control && control.Index == _holds.Begun.Count)
        {
            hold.EndBy(new Instant(hold.BeganAt.Ticks + control.LengthTicks));
            _clockStopper = control.StopsClocks ? hold : null;
        }
        _holds.Add(hold);
        _held.Add(hold);
        hold.Fiber.Work = WorkStart.Current;
        Timers.OnHoldBegun();
        _story.OnBegun(hold);
        _held.FindAll(other => other.Fiber == next).ForEach(End);
        _stoppedCount++;
        Process.WaitUntil(() => hold.IsOver);
        _stoppedCount--;
        _story.OnResumed(hold);
    }

    private void PassHeldThreads(Fiber fiber, MemoryAccess access)
    {
        _isComparing = true;
        try
        {
            _held.ForEach(hold => Pass(hold, fiber, access));
        }
        finally
        {
            _isComparing = false;
        }
    }

    private void InterruptSpin(Fiber fiber)
    {
        _accessCount++;
        if (_accessCount % AccessesPerTurnMax == 0 && HoldablePlace.Contains(fiber))
        {
            EndAll();
            _stoppedCount++;
            _host.Sleep(TimeSpan.FromMilliseconds(1));
            _stoppedCount--;
        }
    }

    private void Pass(ThreadHold hold, Fiber fiber, MemoryAccess access)
    {
        var held = hold.Access;
        if (hold.Fiber.Trail!.ConflictsWith(access))
        {
            // The held thread's last steps must have come before this one, so the rest is a real stop.
            hold.EndBy(Now.PlusMs(PendingTimers.SliceMs));
            _story.OnRival(hold, fiber, access, failsRun: false);
        }
        if (!held.ConflictsWith(access))
        {
            return;
        }
        var isOverlap = held.MustNotOverlap(access);
        var fails = isOverlap && held.Site.IsOwn && access.Site.IsOwn;
        hold.OnRival(access.Site, Now, fails);
        _story.OnRival(hold, fiber, access, fails);
        if (fails)
        {
            var words = $"Two threads of {_host.Name} {HoldStory.OverlapOf(held, access)} Take one lock "
                + "around both calls, or give each thread its own.";
            _host.World.Fail(new BrokenPromise(ScenarioPromises.ServiceRuns, words), Process.Shard.Id.Node);
        }
        else if (isOverlap)
        {
            var site = (held.Site.IsOwn ? access : held).Site;
            var words = $"In the package {site.Assembly}, two threads {HoldStory.OverlapOf(held, access)}";
            _holds.PackageOverlaps.TryAdd(site.Method.Split('.')[0], words);
        }
    }

    private Instant DueTimeOf(ThreadHold hold) =>
        Instant.Max(hold.BeganAt, Instant.Min(hold.EndsAt, Timers.LimitOf(hold.Fiber, hold.BeganAt)));

    /// <summary>In the last instant of a hold, the threads that are ready still go first.</summary>
    private bool IsDue(ThreadHold hold, Instant dueAt) =>
        hold is { IsMet: true, Fault.AfterMs: 0 } || Now > dueAt
        || (Now == dueAt && !Process.Ready.All.Any());

    private void ScheduleChecks() => _held.ForEach(hold => ScheduleCheck(hold, DueTimeOf(hold)));

    private void ScheduleCheck(ThreadHold hold, Instant dueAt)
    {
        if (dueAt > Now && (hold.CheckedAt <= Now || dueAt < hold.CheckedAt))
        {
            hold.CheckedAt = dueAt;
            _host.World.At(dueAt, WakeIfHolding);
        }
    }

    private void WakeIfHolding()
    {
        if (_held.Count > 0)
        {
            Process.Wake();
        }
    }

    private void End(ThreadHold hold)
    {
        hold.BecomeOver(Now);
        _held.Remove(hold);
        Timers.OnHoldEnded();
        _story.OnEnded(hold);
    }

    private void EndAll() => _held.ToList().ForEach(End);

    private void OnProcessEnded()
    {
        if (!Process.IsOver)
        {
            EndAll();
        }
    }
}
