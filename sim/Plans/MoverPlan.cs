namespace Testbed.Sim.Plans;

/// <summary>
/// A client that moves a topic's replicas between the log directories of their brokers (AlterReplicaLogDirs).
/// It sometimes redirects a move in progress.
/// </summary>
public sealed record MoverPlan : OperatorPlan;
