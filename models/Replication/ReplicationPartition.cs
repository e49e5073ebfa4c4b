using Testbed.Foundation;

namespace Testbed.Models.Replication;

/// <summary>The partition's state at the controller.</summary>
/// <param name="Leader">The leader, or None if no replica can be elected.</param>
/// <param name="LeaderEpoch">Increases with each leader change, including a change to no leader.</param>
/// <param name="Decision">
/// The partition epoch, which increases with each change. It is only compared and has no limit.
/// </param>
/// <param name="Isr">The in-sync replicas, including the leader.</param>
/// <param name="Eligible">
/// The ELR. These replicas also have all committed records, because nothing is committed while the ISR is
/// below min.insync.replicas.
/// </param>
public sealed record ReplicationPartition(
    NodeId Leader, LeaderEpoch LeaderEpoch, int Decision, ReplicaSet Isr, ReplicaSet Eligible);
