using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>The replicas, ISR and epochs of a partition, as decided by the controller.</summary>
/// <param name="LeaderEpoch">Increases with each leader election.</param>
/// <param name="PartitionEpoch">
/// Increases with each change that the controller makes to the partition.
/// </param>
/// <param name="Replicas">The node ids of all replicas, the preferred leader first.</param>
/// <param name="Isr">The node ids of the in-sync replicas, which have all committed records.</param>
public sealed record Assignment(
    LeaderEpoch LeaderEpoch, int PartitionEpoch, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr);
