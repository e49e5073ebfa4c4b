using System.Collections.Generic;
using Testbed.Sim.Exploring;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Races;

/// <summary>
/// Lets a strategy choose the next thread before each shared access, or let time pass. Each choice against
/// the running thread becomes a fault, so that a plan repeats the run without the strategy.
/// </summary>
/// <param name="choice">The strategy. Each thread is an actor, and the passing of time is actor 0.</param>
/// <param name="sites">The accesses that earlier runs have shown to be shared.</param>
/// <param name="begun">The holds of the run.</param>
internal sealed class ThreadChooser(
    IEventChoice choice, IReadOnlySet<AccessSite> sites, List<ThreadHold> begun)
{
    private const int ActorsMax = 7;    // further threads share an actor
    private const int HoldsMax = 400;
    private const int ChoicesMax = 5_000;
    private const int VainHoldsMax = 2;
    private const long WaitMs = 3_000;

    private int _threadCount;
    private int _choiceCount;

    public bool IsChoicePoint(ProcessHost host, AccessSite site) => sites.Contains(site)
        && begun.Count < HoldsMax && _choiceCount < ChoicesMax && !ThreadHolds.IsIdle(host);

    /// <summary>
    /// Returns the hold of the first thread, which is the running one; null to let it go on.
    /// </summary>
    public HeldThread? Choose(ProcessHost host, List<Fiber> threads, AccessSite site, int nth)
    {
        var actors = threads.ConvertAll(ActorOf);
        if (MayWait(host, site))
        {
            actors.Add(0);
        }
        if (actors.Count == 1)
        {
            return null;
        }
        var events =
            actors.ConvertAll(actor => new ReadyEvent(_choiceCount, actor, host.World.Now, default!));
        var index = Fiber.AwaitServer(() => choice.Choose(events, _choiceCount));
        _choiceCount++;
        if (index == 0)
        {
            return null;
        }
        var hold = new HeldThread(site.Id, nth, HoldsMax: 1, ForMs: 0, AfterMs: 0)
        {
            Id = ThreadHolds.FirstId + begun.Count,
        };
        return index < threads.Count ? hold with { Next = index } : hold with { ForMs = WaitMs };
    }

    /// <summary>One thread waits at a time, so that its rivals can come.</summary>
    private bool MayWait(ProcessHost host, AccessSite site)
    {
        var waits = begun.FindAll(static hold => hold.Fault.ForMs > 0);
        var here = waits.FindAll(hold => hold.Access.Site == site);
        return ThreadHolds.HasTimeLeft(host) && waits is [] or [.., { IsOver: true }]
            && (here.Count < VainHoldsMax || here.Exists(static hold => hold.IsMet));
    }

    private int ActorOf(Fiber thread)
    {
        var trail = thread.Trail!;
        if (trail.Actor == 0)
        {
            trail.Actor = 1 + (_threadCount++ % ActorsMax);
        }
        return trail.Actor;
    }
}
