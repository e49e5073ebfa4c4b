using System.Collections.Immutable;
using Testbed.Foundation;

namespace Testbed.Models.Replication;

/// <summary>The state that a broker has only while it leads the partition.</summary>
/// <param name="Decision">The latest partition epoch that the leader knows.</param>
/// <param name="Isr">The ISR in that partition epoch.</param>
/// <param name="Fetched">
/// Each follower's fetch offset in this leader epoch, indexed by node id. None before its first fetch.
/// </param>
public sealed record ReplicationLeader(int Decision, ReplicaSet Isr, ImmutableArray<Offset> Fetched)
{
    /// <summary>The ISR that the leader has proposed, until it learns the result. Otherwise empty.</summary>
    public ReplicaSet Proposed { get; init; }

    /// <summary>
    /// The ISR in the AlterPartition request in flight. Unless a bug is enabled, it equals
    /// <see cref="Proposed"/> as long as the request can succeed.
    /// </summary>
    public ReplicaSet Asked { get; init; }

    /// <summary>
    /// All replicas that may be in the ISR, whether or not the proposal succeeds (KIP-497).
    /// </summary>
    public ReplicaSet MaximalIsr => Isr.Union(Proposed);
}
