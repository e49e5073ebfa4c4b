using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Races;

/// <summary>
/// Finds the accesses of one start of a program that may race. They conflict, lie close in time, share no
/// lock, and neither has led to the other.
/// </summary>
internal sealed class PairFinder
{
    private const long NearMs = 10_000;
    private const int CellsMax = 100_000;
    private const int SitesPerCellMax = 12;
    private const int VisitsMax = 5_000;    // further visits of a site show nothing new

    private readonly Dictionary<Cell, List<Seen>> _cells = [];    // each site's last access, the oldest first
    private readonly ProcessHost _host;
    private readonly SeenPairs _pairs;
    private long _sharingTurn;    // the last turn with an access that is known to be shared

    public PairFinder(ProcessHost host, SeenPairs pairs)
    {
        (_host, _pairs) = (host, pairs);
        host.Process.Chains = new CausalChains();
        host.Process.Ended += _cells.Clear;
        host.Process.Ended += host.Process.Chains.Clear;
    }

    public void OnAccess(Fiber fiber, in MemoryAccess access, int nth)
    {
        if (nth > VisitsMax || fiber is not { Causes: { } causes, InitializerDepth: 0 })
        {
            return;
        }
        causes.OnAccess(fiber);
        var (all, now, replaced) = (HistoryOf(access), _host.World.Now, -1);
        for (var index = 0; index < all.Count; index++)
        {
            var seen = all[index];
            replaced = seen.Site == access.Site ? index : replaced;
            if ((seen.Site.Writes || access.Site.Writes) && now.MsSince(seen.At) <= NearMs
                && !causes.Follows(seen.Chain, seen.Step) && seen.Locks?.Exists(FiberLocks.IsEntered) != true)
            {
                _pairs.Add(seen.Site, access, new(seen.Nth, seen.At, now.MsSince(seen.At))
                {
                    Faults = _host.Journal.Tally.Faults,
                    AimedCount = _host.Aimed.Hits.Count,
                    IsSuspect = seen.IsMidway,
                });
            }
        }
        if (replaced >= 0 || all.Count == SitesPerCellMax)
        {
            all.RemoveAt(Math.Max(replaced, 0));
        }
        var locks = fiber.Locks.Count > 0 ? fiber.Locks.FindAll(FiberLocks.IsEntered) : null;
        var turn = _host.Process.Scheduler.TurnCount;
        var isFirstValue =
            all is [] && replaced < 0 && access.Site is { Kind: AccessKind.Set, Member: not 0 };
        var isMidway = turn == _sharingTurn && !isFirstValue;
        all.Add(new Seen(access.Site, nth, causes.Chain, causes.Step, now, locks, isMidway));
        _sharingTurn = _pairs.Sites.Contains(access.Site) ? turn : _sharingTurn;
    }

    private List<Seen> HistoryOf(in MemoryAccess access)
    {
        if (_cells.Count == CellsMax)
        {
            _cells.Clear();
        }
        var cell = new Cell(access.Owner, access.Site.Member);
        return CollectionsMarshal.GetValueRefOrAddDefault(_cells, cell, out _) ??= new(2);
    }

    private readonly record struct Seen(
        AccessSite Site, int Nth, int Chain, int Step, Instant At, List<object>? Locks, bool IsMidway);

    /// <summary>Compares owners by reference, so that no code of the program runs.</summary>
    private readonly record struct Cell(object Owner, int Member)
    {
        public bool Equals(Cell other) => Owner == other.Owner && Member == other.Member;

        public override int GetHashCode() => RuntimeHelpers.GetHashCode(Owner) ^ Member;
    }
}
