using System.Diagnostics;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Exploring;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;

namespace Testbed.Runner.Sim;

/// <summary>
/// Runs plans on the current thread under a <see cref="SimulationGuard"/>, and optionally prints their
/// events.
/// </summary>
internal sealed class PlanRunner(Output output, bool isTraced = false)
{
    private readonly SimulationGuard _guard = new(output.OwnsProcess);
    private readonly TracePrinter? _trace = isTraced ? new TracePrinter(output) : null;

    /// <param name="plan">The plan to run.</param>
    /// <param name="replay">The command line that reproduces the run.</param>
    /// <param name="until">Virtual time at which to stop; null for the whole run.</param>
    /// <param name="choice">Chooses the event order; null to use the plan's strategy.</param>
    public SimRunResult Run(Plan plan, string replay, Instant? until = null, IEventChoice? choice = null)
    {
        var watch = Stopwatch.StartNew();
        var run = new PlanRun(plan, choice);
        if (_trace is not null)
        {
            run.World.Trace.ReadLines(_trace.Print, TraceDetail.Events);
        }
        _guard.Run(() => run.RunUntil(until ?? Instant.Never));
        _trace?.ThrowIfFailed();
        return new SimRunResult(run.World, replay, run.AcknowledgedCount, watch.Elapsed)
        {
            Plan = run.GivenPlan,
            IsStopped = run.World.Violation is null && run.World.Now >= until,
        };
    }
}
