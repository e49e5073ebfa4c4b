using System.Collections.Generic;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Races;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Shrinks a failure with holds. Removing an input renumbers the visits of a site, so the decisive hold first
/// becomes a fault for all visits. At the end it becomes one short hold again.
/// </summary>
internal sealed class RaceShrinker(ClusterScenario scenario, RaceCheck check)
{
    private const int ReservedRuns = 12;    // for the steps after the removal of faults and inputs

    public int RunCount { get; private set; }

    private int RunsLeft => scenario.Settings.ShrinkRunsMax - RunCount;

    /// <summary>Takes a confirmed race, and returns one.</summary>
    public Trial Shrink(Trial race)
    {
        if (RunsLeft <= 0)
        {
            return race;
        }
        var shrinker = new CaseShrinker(scenario, Widened(race), RunsLeft - ReservedRuns);
        var small = shrinker.Shrink();
        RunCount += shrinker.RunCount;
        return Narrowed(check.ThroughDecisiveHold(small)) ?? Narrowed(race) ?? race;
    }

    private static HeldThread Pinned(ThreadHold hold) =>
        hold.Fault with { Id = 0, Nth = hold.Nth, HoldsMax = 1 };

    private Trial Widened(Trial race)
    {
        var last = Pinned(race.Run.Holds.Begun[^1]);
        var all = last with { Nth = 1, HoldsMax = ThreadHolds.Many, Next = 0 };
        return Try(race, [all]) ?? Try(race, [last]) ?? Try(race, [all with { Nth = last.Nth }]) ?? race;
    }

    /// <summary>Returns null if the failure has become one of a mere delay.</summary>
    private Trial? Narrowed(Trial found)
    {
        var small = found;
        if (small.Run.Holds.Begun is [.., var previous, var last])
        {
            small = Try(small, [Pinned(last)]) ?? Try(small, [Pinned(previous), Pinned(last)]) ?? small;
        }
        if (small.Run.Holds.Begun is [var only])
        {
            var plain = Pinned(only) with { AfterMs = 0, Rival = null, Next = 0 };
            small = Try(small, [plain with { ForMs = 0 }]) ?? Try(small, [plain]) ?? small;
        }
        small = small == found ? found : check.ThroughDecisiveHold(small);
        return check.IsTrueFailure(small) ? small : null;
    }

    private Trial? Try(Trial failed, IReadOnlyList<HeldThread> holds)
    {
        if (RunsLeft <= 0)
        {
            return null;
        }
        RunCount++;
        var tried = Trial.Of(scenario, failed.Case with { Holds = holds });
        return tried.Key == failed.Key ? tried : null;
    }
}
