using System;
using Testbed.Sim;
using Testbed.Sim.Plans;

namespace Testbed.Runner.Sim;

/// <summary>The result of one simulated run.</summary>
/// <param name="World">The simulation in its final state.</param>
/// <param name="Replay">The command line that reproduces the run.</param>
/// <param name="AcknowledgedCount">
/// The number of records that were acknowledged and therefore checked.
/// </param>
/// <param name="Wall">The wall-clock duration of the run.</param>
internal sealed record SimRunResult(World World, string Replay, long AcknowledgedCount, TimeSpan Wall)
{
    public SimulationReport Report { get; } = World.Report();

    public bool IsOk => Report.Violation is null;

    /// <summary>The plan of the run, including any event order choices that a strategy made.</summary>
    public required Plan Plan { get; init; }

    /// <summary>True if the run was stopped early, so that the end-of-run checks were skipped.</summary>
    public bool IsStopped { get; init; }
}
