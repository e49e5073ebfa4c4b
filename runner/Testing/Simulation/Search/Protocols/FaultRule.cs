using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Protocols;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Causes one kind of fault in a run, as in "cut the power at half of the sends of Vote".</summary>
/// <param name="Effect">The kind of fault.</param>
/// <param name="Step">The steps that it hits; null for all.</param>
/// <param name="Target">Their target; null for all.</param>
/// <param name="Trigger">Their trigger; null for all.</param>
internal sealed record FaultRule(StepEffect Effect, NodeStep? Step, string? Target, string? Trigger)
{
    /// <summary>Their change; null for all.</summary>
    public int? Change { get; init; }

    /// <summary>The share of those steps that get the fault.</summary>
    public double Share { get; init; }

    /// <summary>The usual length of the fault.</summary>
    public long ForMs { get; init; }

    public bool Matches(StepSituation situation) =>
        (Effect > StepEffect.LoseType || situation.Step == NodeStep.Send)
        && (Effect != StepEffect.SlowSync || situation.Step == NodeStep.Sync)
        && (Step ?? situation.Step) == situation.Step
        && (Change ?? situation.Change) == situation.Change
        && (Target ?? situation.Target) == situation.Target
        && (Trigger ?? situation.Trigger) == situation.Trigger;
}
