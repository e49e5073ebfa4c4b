using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Replication.ReplicationState, Testbed.Models.Replication.ReplicationStep>>;

namespace Testbed.Models.Replication;

/// <summary>
/// Generates the steps of the replication model in which a broker applies metadata, or a leader appends,
/// commits or proposes an ISR.
/// </summary>
internal sealed class ReplicationLeading(ReplicationBounds bounds, ReplicationRules rules)
{
    private static readonly ImmutableArray<Offset> NothingFetched =
        [.. Enumerable.Repeat(Offset.None, ReplicationBounds.Replicas)];

    public void AddSteps(ReplicationState state, NodeId id, Steps steps)
    {
        Learn(state, id, steps);
        if (state[id].Leading is { } leading)
        {
            Append(state, id, steps);
            Commit(state, id, leading, steps);
            Propose(state, id, leading, steps);
        }
    }

    /// <summary>
    /// The broker applies the latest partition state, and may skip earlier ones. Applying an outdated state
    /// needs no step of its own, because it is equivalent to applying that state before the controller's next
    /// change. The order does not matter, because the controller's decisions do not depend on the logs.
    /// </summary>
    private void Learn(ReplicationState state, NodeId id, Steps steps)
    {
        var (node, partition) = (state[id], state.Partition);
        if (partition.Leader != id)
        {
            if (node.Epoch < partition.LeaderEpoch)
            {
                var log = rules.TruncatesToHighWatermark ? node.Log.Truncate(node.HighWatermark) : node.Log;
                var following = node with { Epoch = partition.LeaderEpoch, Log = log, Leading = null };
                steps.Add(ReplicationStepKind.Learn, state, id, following);
            }
        }
        else if (node.Leading is not { } known || node.Epoch < partition.LeaderEpoch)
        {
            var leading = new ReplicationLeader(partition.Decision, partition.Isr, NothingFetched);
            var elected = node with { Epoch = partition.LeaderEpoch, Leading = leading };
            steps.Add(ReplicationStepKind.Learn, state, id, elected, id);
        }
        else if (known.Decision < partition.Decision)
        {
            var leading = new ReplicationLeader(partition.Decision, partition.Isr, known.Fetched)
            {
                Asked = rules.AltersWithoutComparing ? known.Asked : default,
            };
            steps.Add(ReplicationStepKind.Learn, state, id, node with { Leading = leading }, id);
        }
    }

    private void Append(ReplicationState state, NodeId id, Steps steps)
    {
        var node = state[id];
        if (bounds.HasRoom(node.Log))
        {
            steps.Add(ReplicationStepKind.Append, state, id, node with { Log = node.Log.Append(node.Epoch) });
        }
    }

    /// <summary>
    /// Commits the records that all members of the current and the proposed ISR have (KIP-497). Commits
    /// nothing unless the current ISR has at least min.insync.replicas members (KIP-966).
    /// </summary>
    private void Commit(ReplicationState state, NodeId id, ReplicationLeader leading, Steps steps)
    {
        var node = state[id];
        var end = CommittedEnd(node, id, leading);
        if (end > node.HighWatermark
            && (leading.Isr.Count >= bounds.MinInSync || rules.CommitsBelowMinInSync))
        {
            var committed = node.Log.Truncate(end);
            var known = committed.End > state.Committed.End ? state with { Committed = committed } : state;
            steps.Add(ReplicationStepKind.Commit, known, id, node with { HighWatermark = end });
        }
    }

    private Offset CommittedEnd(ReplicationNode node, NodeId id, ReplicationLeader leading)
    {
        var members = rules.CommitsWithoutNewcomers ? leading.Isr : leading.MaximalIsr;
        var (lowest, highest) = (node.Log.End, Offset.Zero);
        foreach (var follower in bounds.Nodes)
        {
            if (follower != id && members.Has(follower))
            {
                lowest = Offset.Min(lowest, leading.Fetched[follower.Value]);
                highest = Offset.Max(highest, leading.Fetched[follower.Value]);
            }
        }
        return rules.CommitsWithoutAll && highest > lowest ? highest : lowest;
    }

    /// <summary>
    /// Proposes every possible new ISR. Any follower may be removed, because lag depends on time and the
    /// model has no clock. A leader with a stale partition epoch proposes nothing, because it would be
    /// rejected.
    /// </summary>
    private void Propose(ReplicationState state, NodeId id, ReplicationLeader leading, Steps steps)
    {
        if (leading.Proposed.Count > 0 || leading.Decision != state.Partition.Decision)
        {
            return;
        }
        var node = state[id];
        var able = leading.Isr;
        foreach (var follower in bounds.Nodes)
        {
            able = IsCaughtUp(node, leading.Fetched[follower.Value]) ? able.With(follower) : able;
        }
        for (var isr = new ReplicaSet(1); isr.Bits <= able.Bits; isr = new ReplicaSet(isr.Bits + 1))
        {
            if (isr.Has(id) && isr.Except(able).Count == 0 && isr != leading.Isr)
            {
                var asking = leading with
                {
                    Isr = rules.ShrinksAtOnce ? leading.Isr.Except(leading.Isr.Except(isr)) : leading.Isr,
                    Proposed = isr,
                    Asked = isr,
                };
                steps.Add(ReplicationStepKind.Propose, state, id, node with { Leading = asking });
            }
        }
    }

    /// <summary>
    /// A follower must reach both the high watermark and the start of the leader epoch. A new leader's high
    /// watermark may be below the committed offset, but all earlier commits are below its epoch start.
    /// </summary>
    private bool IsCaughtUp(ReplicationNode node, Offset fetched) =>
        fetched >= node.HighWatermark && (fetched >= node.EpochStart || rules.AdmitsBelowEpochStart);
}
