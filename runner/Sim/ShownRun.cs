using System;
using System.Collections.Generic;
using Testbed.Sim;
using Testbed.Sim.Plans;

namespace Testbed.Runner.Sim;

/// <summary>A simulated run that `testbed sim show` is about to record.</summary>
/// <param name="World">The simulation, not started yet.</param>
/// <param name="Run">Runs the simulation to its end.</param>
/// <param name="Summary">Labelled values that summarize the plan.</param>
/// <param name="Replay">The command line that reproduces the run.</param>
/// <param name="Page">The file that the page is written to.</param>
/// <param name="Saved">The earlier outcome if the plan is a saved failure; otherwise null.</param>
internal sealed record ShownRun(
    World World,
    Func<SimulationReport> Run,
    IReadOnlyList<KeyValuePair<string, string>> Summary,
    string Replay,
    string Page,
    PlanOutcome? Saved);
