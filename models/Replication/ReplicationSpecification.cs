using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Replication.ReplicationState, Testbed.Models.Replication.ReplicationStep>>;

namespace Testbed.Models.Replication;

/// <summary>
/// A model of the replication of one partition (KIP-101, 279, 320, 497, 841, 903, 966). Followers fetch, the
/// leader commits the records that the whole ISR has, and the controller sets the leader and the ISR. A
/// partition without such a replica stays offline here; <see cref="LogElectionSpecification"/> goes on.
/// The model has no messages; a node reads its peer's state directly. A late, lost or duplicated message is
/// equivalent to a step taken late, never or once.
/// <list type="bullet">
/// <item>A fetch request and its response are two steps. A waiting follower's log changes only in a new
/// epoch, and then it ignores the response. A delayed fetch therefore has the same content as a prompt
/// one.</item>
/// <item>A broker that acts on stale metadata is equivalent to one that acted before the change.</item>
/// <item>An AlterPartition request stays in flight until the partition changes or the request is rejected.
/// Real brokers must ensure that a request is not applied again after its response.</item>
/// </list>
/// </summary>
internal sealed class ReplicationSpecification(ReplicationBounds bounds, ReplicationRules rules)
    : ISpecification<ReplicationState, ReplicationStep>
{
    private readonly ReplicationControllers _controllers = new(bounds, rules);
    private readonly ReplicationLeading _leading = new(bounds, rules);
    private readonly ReplicationFollowing _following = new(bounds, rules);
    private readonly ReplicationEncoding _encoding = new();

    /// <summary>
    /// Initially all replicas are in the ISR. The controller has made node 0 the leader, but no broker knows
    /// that yet.
    /// </summary>
    public ReplicationState Start { get; } = new(
        new ReplicationPartition(
            new NodeId(0), new LeaderEpoch(1), 0, ReplicaSet.First(ReplicationBounds.Replicas), default),
        [.. bounds.Nodes.Select(static _ => new ReplicationNode())],
        Fenced: default,
        QuorumModelLog.Empty);

    public void AddSteps(ReplicationState state, Steps steps)
    {
        foreach (var id in bounds.Nodes)
        {
            _leading.AddSteps(state, id, steps);
            _following.AddSteps(state, id, steps);
            _controllers.AddSteps(state, id, steps);
        }
    }

    public string? Judge(ReplicationState state) => ReplicationPromises.Judge(state, bounds);

    public string? Judge(ReplicationState before, ReplicationStep step, ReplicationState after) =>
        ReplicationPromises.Judge(before, step, after);

    public int Encode(ReplicationState state, Span<byte> bytes) => _encoding.Encode(state, bytes);
}
