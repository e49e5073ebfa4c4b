using System;
using Testbed.Foundation;
using Testbed.Sim.Plans;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>A finished run, with the case and the plan that repeat it.</summary>
internal sealed record Trial(ScenarioCase Case, Plan Plan, ScenarioRun Run)
{
    /// <summary>Tells kinds of failures apart; null if the run has passed.</summary>
    public string? Key => Run.World.Violation is { } found
        ? $"{found.Promise.Id} {Run.Error?.GetType()} {(Run.Error as BrokenExpectationException)?.Name}"
        : null;

    public ulong Hash => Run.World.Trace.Hash.Value;

    public bool IsUncontrolled => Run.World.Violation?.Promise.Id == ScenarioPromises.Controlled;

    /// <summary>Whether Testbed itself has broken a promise, and not the test or a service.</summary>
    public bool IsOwnBug => Run.World.Violation?.Promise.Id is not (null or ScenarioPromises.TestPasses
        or ScenarioPromises.ServiceRuns or ScenarioPromises.Finishes or ScenarioPromises.Controlled);

    /// <summary>Runs the case again. Returns true if its assertion has only come too early.</summary>
    public bool PassesWithMoreTime(ClusterScenario scenario) =>
        Key is not null && WithEnoughTime(scenario).Key is null;

    /// <summary>
    /// Returns a run that passes because RunUntilQuiet waits longer, or else this run. Only the time may make
    /// the difference: the longer run must meet all faults, and this one must fail again.
    /// </summary>
    public Trial WithEnoughTime(ClusterScenario scenario, Action<ScenarioRun>? prepare = null)
    {
        if (Run.World.Violation?.Promise.Id != ScenarioPromises.TestPasses || Run.QuietFor is null
            || Case.WaitsLonger)
        {
            return this;
        }
        var longer = Of(scenario, Case with { WaitsLonger = true }, prepare);
        longer.Run.Aimed.Aimer = Run.Aimed.Aimer;    // it has seen the calls from which the search learns
        return longer is { Key: null, Run.Aimed.Missed: [] } && Of(scenario, Case).Key == Key ? longer : this;
    }

    /// <summary>
    /// Runs a case. The result's case has exactly the aimed faults and holds that have begun.
    /// </summary>
    public static Trial Of(
        ClusterScenario scenario,
        ScenarioCase one,
        Action<ScenarioRun>? prepare = null,
        bool checksBrokers = false)
    {
        var run = scenario.NewRun(one.ToPlan(scenario.Name, scenario.Settings), null, checksBrokers);
        prepare?.Invoke(run);
        run.RunUntil(Instant.Never);
        one = one with { Aimed = run.Aimed.Hits.ConvertAll(static hit => hit.Fault), Holds = run.Holds.Used };
        one = one with { Steps = run.Protocol?.Faults.Hits ?? [] };
        return new Trial(one, one.ToPlan(scenario.Name, scenario.Settings), run);
    }
}
