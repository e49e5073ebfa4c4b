using System.Collections.Generic;
using Testbed.Node.Replication;

namespace Testbed.Node.Followers;

/// <summary>An ISR change that a leader has proposed to the controller.</summary>
/// <param name="Partition">The partition whose ISR should change.</param>
/// <param name="Leading">The leader state that made the proposal.</param>
/// <param name="From">The partition state that the proposal is based on.</param>
/// <param name="Isr">
/// The proposed members, each with the broker epoch in which it caught up. The controller needs the epoch
/// because a broker may restart with fewer records before the request arrives (KIP-903).
/// </param>
internal sealed record IsrWish(
    Partition Partition, LeaderCore Leading, Assignment From, IReadOnlyList<(int Broker, long Epoch)> Isr)
{
    /// <summary>False once the proposal is decided or withdrawn, or the leadership has changed.</summary>
    public bool IsCurrent => Partition.Leading == Leading
        && Leading.Assignment.PartitionEpoch == From.PartitionEpoch
        && Leading.Proposed is not null;
}
