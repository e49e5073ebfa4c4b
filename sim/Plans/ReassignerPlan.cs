namespace Testbed.Sim.Plans;

/// <summary>
/// A client that adds, removes and replaces replicas of a topic's partitions (AlterPartitionReassignments).
/// It sometimes cancels or changes a reassignment in progress.
/// </summary>
public sealed record ReassignerPlan : OperatorPlan;
