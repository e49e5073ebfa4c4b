using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Tells a race from a failure that the mere delay of a hold has caused, such as a tripped watchdog. It finds
/// the decisive hold, and changes only that hold in control runs.
/// </summary>
internal sealed class RaceCheck(ClusterScenario scenario, RacePairs pairs)
{
    /// <summary>
    /// Returns a run that fails in the same way, and that does not fail so without its last hold. It has no
    /// hold if the failure needs none.
    /// </summary>
    public Trial ThroughDecisiveHold(Trial failed)
    {
        var holds = failed.Run.Holds;
        var (passing, failing, found) = (-1, holds.Begun.Count, failed);

        // A crash mostly follows its cause at once, so the search begins at the end.
        for (var count = failing - 1; count > passing; count = (passing + failing) >> 1)
        {
            var tried = Trial.Of(scenario, failed.Case with { Holds = holds.Through(count) });
            if (tried.Key == failed.Key)
            {
                (failing, found) = (count, tried);
            }
            else
            {
                passing = count;
            }
        }
        var one = found.Case with { Holds = holds.Through(failing) };
        return found with { Case = one, Plan = one.ToPlan(scenario.Name, scenario.Settings) };
    }

    /// <summary>
    /// Takes a result of <see cref="ThroughDecisiveHold"/>. True if the service is to blame.
    /// </summary>
    public bool IsTrueFailure(Trial failed)
    {
        if (failed.Run.Holds.Begun is not [.., var hold] || failed.IsOwnBug)
        {
            return true;
        }
        var hasSeenHalfDoneWork =
            !hold.IsOver && failed.Run.World.Violation!.Promise.Id == ScenarioPromises.TestPasses;
        return !hasSeenHalfDoneWork && NeedsRival(failed, hold) && !failed.PassesWithMoreTime(scenario);
    }

    /// <summary>
    /// Looks for a rival such that the run passes if the hold ends just before it, and fails if the hold ends
    /// just after it. The program must also fail if its clocks do not show the hold.
    /// </summary>
    private bool NeedsRival(Trial failed, ThreadHold hold)
    {
        if (Instant.Min(hold.EndsAt, failed.Run.World.Now) == hold.BeganAt)
        {
            return true;    // no time has passed
        }

        // Code that runs only after a long hold handles a timeout, and is no rival.
        var times = hold.Rivals
            .TakeWhile(rival => rival.AfterTicks < Instant.TicksPerMs
                || pairs.AreIndependent(hold.Access.Site, rival.Site))
            .Select(static rival => rival.AfterTicks)
            .Distinct();
        var index = failed.Run.Holds.Begun.Count - 1;
        foreach (var ticks in times.Reverse())
        {
            var before = new HoldControl(index, ticks - Instant.TicksPerMs);
            if (before.LengthTicks < 0 || !Fails(failed, before))
            {
                return Fails(
                    failed, new HoldControl(index, ticks + PendingTimers.SliceTicks, StopsClocks: true));
            }
        }
        return Fails(failed, new HoldControl(index, LengthTicks: 0));
    }

    private bool Fails(Trial failed, HoldControl control) =>
        Trial.Of(scenario, failed.Case, run => run.Holds.Control = control).Key == failed.Key;
}
