using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>A call that a fault could have hit. A replay finds its place again among these.</summary>
internal sealed class MadeCall(ServiceCall call)
{
    private readonly string _subject = call.Subject;

    public string Service { get; } = call.Host.Name;

    public int Node { get; } = call.Node;

    public ServiceCallKind Kind { get; } = call.Kind;

    public string Target { get; } = call.Target;

    /// <inheritdoc cref="AtCall.Nth"/>
    public int Nth { get; } = call.Nth;

    /// <inheritdoc cref="ServiceCall.MayFail"/>
    public bool MayFail { get; } = call.MayFail;

    /// <summary>A hash of the record that the call is for, or else of its own words.</summary>
    public string Record => field ??= Symptoms.HashOf(Symptoms.Steady(_subject));

    public bool IsHitBy(AtCall fault) =>
        (Nth, Node, Kind, Target) == (fault.Nth, fault.Node, fault.Call, fault.Target);
}
