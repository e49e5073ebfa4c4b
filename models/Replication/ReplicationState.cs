using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Models.Quorum;

namespace Testbed.Models.Replication;

/// <summary>
/// One state of the replication model: the controller, the brokers, and global facts that the invariants
/// need.
/// </summary>
/// <param name="Partition">The partition's state at the controller.</param>
/// <param name="Nodes">The brokers, indexed by node id.</param>
/// <param name="Fenced">
/// The brokers that the controller considers down, or that have not caught up with the metadata log yet.
/// </param>
/// <param name="Committed">All records that any leader has committed.</param>
/// <param name="Crashes">The number of crashes so far. Counted only if crashes are limited.</param>
internal sealed record ReplicationState(
    ReplicationPartition Partition,
    ImmutableArray<ReplicationNode> Nodes,
    ReplicaSet Fenced,
    QuorumModelLog Committed,
    int Crashes = 0)
{
    public ReplicationNode this[NodeId node] => Nodes[node.Value];

    public ReplicationState With(NodeId node, ReplicationNode changed) =>
        this with { Nodes = Nodes.SetItem(node.Value, changed) };
}

/// <summary>The partition's state at the controller.</summary>
/// <param name="Leader">The leader, or None if no replica can be elected.</param>
/// <param name="LeaderEpoch">Increases with each leader change, including a change to no leader.</param>
/// <param name="Decision">
/// The partition epoch, which increases with each change. The model needs no limit for it, because the
/// checker compares states only by whether a leader knows the latest value.
/// </param>
/// <param name="Isr">The in-sync replicas, including the leader.</param>
/// <param name="Eligible">
/// The ELR. These replicas also have all committed records, because nothing is committed while the ISR is
/// below min.insync.replicas.
/// </param>
internal sealed record ReplicationPartition(
    NodeId Leader, LeaderEpoch LeaderEpoch, int Decision, ReplicaSet Isr, ReplicaSet Eligible)
{
    /// <summary>
    /// The replicas that were in sync or eligible until they crashed, while there is no leader. Only
    /// <see cref="LogElectionSpecification"/> has any.
    /// </summary>
    public ReplicaSet Doubted { get; init; }

    /// <summary>The doubted replicas that cannot vouch for their logs.</summary>
    public ReplicaSet Lossy { get; init; }
}
