using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Races;

/// <summary>One stop of a thread just before an access.</summary>
internal sealed class ThreadHold(HeldThread fault, Fiber fiber, MemoryAccess access, Instant beganAt)
{
    public HeldThread Fault => fault;

    public Fiber Fiber => fiber;

    public MemoryAccess Access => access;

    public Instant BeganAt => beganAt;

    /// <summary>The number of this visit of the site.</summary>
    public required int Nth { get; init; }

    public required int Node { get; init; }

    /// <summary>The planned end, which only moves earlier. Once the hold is over, the actual end.</summary>
    public Instant EndsAt { get; private set; } = beganAt.PlusMs(fault.ForMs);

    /// <summary>The time of the latest event that checks whether the hold is over.</summary>
    public Instant CheckedAt { get; set; }

    public bool IsOver { get; private set; }

    /// <summary>True once the awaited rival has come.</summary>
    public bool IsMet { get; private set; }

    /// <summary>The first conflicting access of each site, in order.</summary>
    public List<RivalAccess> Rivals { get; } = [];

    public long LengthTicks => EndsAt.Ticks - beganAt.Ticks;

    public void EndBy(Instant time) => EndsAt = Instant.Min(EndsAt, time);

    public void OnRival(AccessSite site, Instant now, bool isOverlap)
    {
        if (isOverlap || !Rivals.Exists(one => one.Site == site))
        {
            Rivals.Add(new RivalAccess(site, now.Ticks - beganAt.Ticks));
        }
        if (site.Id == (fault.Rival ?? site.Id))
        {
            IsMet = true;
            EndBy(now.PlusMs(fault.AfterMs));
        }
    }

    public void BecomeOver(Instant now)
    {
        fiber.Process.Scheduler.Assert(!IsOver, "a hold ends once");
        IsOver = true;
        EndsAt = now;
    }
}

/// <summary>An access of another thread, and its time since the start of the hold.</summary>
internal sealed record RivalAccess(AccessSite Site, long AfterTicks);
