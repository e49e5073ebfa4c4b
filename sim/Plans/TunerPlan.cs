namespace Testbed.Sim.Plans;

/// <summary>
/// A client that keeps changing a topic's configs (IncrementalAlterConfigs). It restores the planned configs
/// when the plan's duration is over.
/// </summary>
public sealed record TunerPlan : OperatorPlan;
