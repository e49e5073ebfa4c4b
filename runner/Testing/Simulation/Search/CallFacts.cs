using System.Collections.Generic;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Tells the search about one call. Holds no reference to its run.</summary>
/// <param name="call">The call.</param>
/// <param name="previous">The call before it in the same process, if any.</param>
/// <param name="way">The run, with the aimed faults that came before the call.</param>
internal sealed class CallFacts(ServiceCall call, CallFacts? previous, ScenarioCase way)
{
    public CallPoint Point { get; } = new(call);

    /// <summary>The call before it in the same process, if any.</summary>
    public CallPoint? Previous { get; } = previous?.Point;

    /// <summary>The run, with the aimed faults that came before the call.</summary>
    public ScenarioCase Way => way;

    /// <summary>The number of all faults before the call.</summary>
    public long Faults { get; } = call.Host.Journal.Tally.Faults;

    public ServiceCallKind Kind { get; } = call.Kind;

    public CallSituation Situation { get; } = call.Situation;

    /// <inheritdoc cref="ServiceCall.Branches"/>
    public int[] Branches { get; } = call.Branches;

    /// <inheritdoc cref="ServiceCall.Reached"/>
    public long[] Reached { get; } = call.Reached;

    /// <summary>The words of the call, and the record that it seems to be for.</summary>
    public string Text { get; } = $"{call.Words} {call.Cause?.Content}";

    /// <summary>The faults that the run has chosen at the call.</summary>
    public List<(CallSide Side, CallEffect Effect)> Tries { get; } = [];
}
