using System;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Chooses the runs of a search, and learns from those that have passed.</summary>
internal interface IRunSchedule
{
    /// <summary>The run without faults.</summary>
    ScenarioCase First { get; }

    /// <summary>Returns the run with this number, counted from 0, and how it gets further faults.</summary>
    (ScenarioCase Case, Action<ScenarioRun> Aim) Choose(int number);

    /// <summary>Called for each chosen run that has passed, in their order.</summary>
    void Learn(Trial passed);
}
