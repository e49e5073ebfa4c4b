using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Knows the running timers and timed waits of a run, and limits holds so that they trip no timeout.
/// </summary>
/// <remarks>
/// A real scheduler stops a thread for a few milliseconds. A longer hold stands for a coincidence, in which
/// the thread's work begins just before an independent event. A timer that began together with that work
/// would have moved with it, so holds may use up only a part of it.
/// </remarks>
internal sealed class PendingTimers(World world)
{
    /// <summary>A real scheduler may stop any thread for this long.</summary>
    public const long SliceMs = 20;

    public const long SliceTicks = SliceMs * Instant.TicksPerMs;

    private const long TogetherTicks = 100 * Instant.TicksPerMs;
    private const long ReserveTicks = 10_000 * Instant.TicksPerMs;    // of a long timer, for the work itself

    private readonly HashSet<PendingTimer> _pending = [];
    private readonly HashSet<(ServiceProcess?, long LengthTicks)> _expired = [];
    private int _holdCount;
    private Instant _holdingSince;
    private long _heldTicks;    // before _holdingSince

    /// <summary>Called when a timer begins during a hold.</summary>
    public Action? Added { get; set; }

    /// <summary>The time in which at least one thread was held.</summary>
    public long HeldTicks => _heldTicks + (_holdCount > 0 ? world.Now.Ticks - _holdingSince.Ticks : 0);

    /// <param name="process">The process of the timer; null for a wait of the test.</param>
    /// <param name="lengthTicks">The time until it expires.</param>
    /// <param name="isTimeout">True if it limits a wait or cancels a token, and false for a delay.</param>
    public PendingTimer Add(ServiceProcess? process, long lengthTicks, bool isTimeout)
    {
        var use = UseOf(process, lengthTicks, isTimeout);
        var beginsWork = use == TimerUse.Tick && WorkStart.Current is not { IsInput: true };
        var timer = new PendingTimer(process, use, lengthTicks)
        {
            SetAt = world.Now,
            HeldTicks = HeldTicks,
            Tick = beginsWork ? new(new Instant(world.Now.Ticks + lengthTicks), IsInput: false) : null,
        };
        var isHarmless = use is TimerUse.Delay or TimerUse.Tick && lengthTicks <= SliceTicks;
        if (!isHarmless && lengthTicks > 0)
        {
            _pending.Add(timer);
            Added?.Invoke();
        }
        return timer;
    }

    public void Remove(PendingTimer? timer, bool hasExpired)
    {
        if (timer is null)
        {
            return;
        }
        _pending.Remove(timer);
        if (hasExpired)
        {
            _expired.Add((timer.Process, timer.LengthTicks));
        }
    }

    public void OnHoldBegun()
    {
        _holdingSince = _holdCount == 0 ? world.Now : _holdingSince;
        _holdCount++;
    }

    public void OnHoldEnded()
    {
        _heldTicks = _holdCount == 1 ? HeldTicks : _heldTicks;
        _holdCount--;
    }

    /// <summary>Returns the time at which the hold of this fiber must end.</summary>
    public Instant LimitOf(Fiber held, Instant heldAt) =>
        _pending.Aggregate(Instant.Never, (limit, timer) => Instant.Min(limit, LimitBy(timer, held, heldAt)));

    private TimerUse UseOf(ServiceProcess? process, long lengthTicks, bool isTimeout)
    {
        if (process is null || process.Shard.Id.Node.Value == AtCall.TestNode)
        {
            return isTimeout ? TimerUse.Timeout : TimerUse.PauseOfTest;
        }
        if (!_expired.Contains((process, lengthTicks)))
        {
            return isTimeout ? TimerUse.Timeout : TimerUse.Delay;
        }

        // A periodic timer starts again without a fiber.
        return (Fiber.Current?.CausingTimerTicks ?? lengthTicks) == lengthTicks
            ? TimerUse.Tick
            : TimerUse.Delay;
    }

    private Instant LimitBy(PendingTimer timer, Fiber held, Instant heldAt)
    {
        var (length, used) = (timer.LengthTicks, HeldTicks - timer.HeldTicks);
        var isYoung = timer.SetAt <= heldAt.PlusMs(SliceMs)
            && (world.Now.Ticks - timer.SetAt.Ticks - used <= TogetherTicks
                || timer.SetAt >= held.Work?.At);
        var halfLeft = Math.Max((timer.SetAt.Ticks + length - heldAt.Ticks) / 2, SliceTicks);
        var percent = timer.Use switch { TimerUse.Timeout => 10, TimerUse.Tick => 80, _ => 50 };
        var allowed = Math.Max(length / 100 * percent, length - ReserveTicks);
        var usedUpAt = new Instant(world.Now.Ticks + allowed - used);
        return timer.Use switch
        {
            _ when timer.Process is { IsAlive: false } => Instant.Never,
            TimerUse.PauseOfTest => new Instant(timer.SetAt.Ticks + allowed),
            TimerUse.Timeout => usedUpAt,
            TimerUse.Delay when isYoung => Instant.Min(usedUpAt, new Instant(heldAt.Ticks + halfLeft)),
            TimerUse.Tick when isYoung && held.CausingTimerTicks == length => usedUpAt,
            _ => Instant.Never,
        };
    }
}

/// <summary>A timer or a timed wait that has begun.</summary>
internal sealed class PendingTimer(ServiceProcess? process, TimerUse use, long lengthTicks)
{
    public ServiceProcess? Process => process;

    public TimerUse Use => use;

    public long LengthTicks => lengthTicks;

    public Instant SetAt { get; init; }

    /// <summary>The work that its expiry begins; null if that only continues other work.</summary>
    public WorkStart? Tick { get; init; }

    /// <summary>The value of <see cref="PendingTimers.HeldTicks"/> at the timer's start.</summary>
    public long HeldTicks { get; init; }
}

/// <summary>The purpose that a timer seems to have.</summary>
internal enum TimerUse
{
    /// <summary>It limits a wait, and no timer of its length has expired in its process.</summary>
    Timeout,

    /// <summary>It may be a pause, or a timeout that the program has built itself.</summary>
    Delay,

    /// <summary>An equal timer has led to it. Only the work of its previous tick depends on it.</summary>
    Tick,

    /// <summary>The test lets time pass, and may then expect results.</summary>
    PauseOfTest,
}
