using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Replication.ReplicationState, Testbed.Models.Replication.ReplicationStep>>;

namespace Testbed.Models.Replication;

/// <summary>Generates the fetch request and fetch response steps of the replication model.</summary>
internal sealed class ReplicationFollowing(ReplicationBounds bounds, ReplicationRules rules)
{
    public void AddSteps(ReplicationState state, NodeId id, Steps steps)
    {
        foreach (var peer in bounds.Nodes)
        {
            if (peer != id && state[peer].Leading is { } leading)
            {
                Fetch(state, id, state[id], peer, leading, steps);
                Copy(state, id, peer, steps);
                if (state[id].Earlier is { } earlier && leading.Isr.Has(id) && state.Partition.Isr.Has(id))
                {
                    Fetch(state, id, earlier, peer, leading, steps);
                }
            }
        }
    }

    /// <summary>
    /// The leader receives a fetch request, checks for divergence, and records the fetch offset.
    /// </summary>
    private void Fetch(
        ReplicationState state,
        NodeId id,
        ReplicationNode node,
        NodeId peer,
        ReplicationLeader leading,
        Steps steps)
    {
        var leader = state[peer];
        if ((node.Epoch == leader.Epoch || rules.CountsOtherEpochs)
            && node.Log.End <= leader.Log.End
            && (leader.Log.HasEndOf(node.Log) || rules.CountsDivergingLogs)
            && node.Log.End > leading.Fetched[id.Value])
        {
            var fetched = leading with { Fetched = leading.Fetched.SetItem(id.Value, node.Log.End) };
            var counted = state.With(peer, leader with { Leading = fetched });
            var step = new ReplicationStep(
                ReplicationStepKind.Fetch, id, peer, leader.Epoch, node.Log.End, leading.Isr);
            steps.Add(new Transition<ReplicationState, ReplicationStep>(step, counted));
        }
    }

    /// <summary>
    /// The follower receives a fetch response with one record or with the diverging epoch. A response with
    /// several records is modelled as several steps.
    /// </summary>
    private void Copy(ReplicationState state, NodeId id, NodeId peer, Steps steps)
    {
        var (node, leader) = (state[id], state[peer]);
        if (node.Epoch != leader.Epoch)
        {
            return;
        }
        var matches = leader.Log.HasEndOf(node.Log);
        var believed = node with
        {
            HighWatermark = Offset.Max(node.HighWatermark, Offset.Min(leader.HighWatermark, node.Log.End)),
        };
        var copied = !matches ? node with { Log = TruncateDiverging(node.Log, leader.Log) }
            : node.Log.End == leader.Log.End ? believed
            : believed with { Log = node.Log.Append(leader.Log.EpochAt(node.Log.End)) };
        if (copied != node)
        {
            steps.Add(ReplicationStepKind.Copy, state, id, copied, peer);
        }
        if (!matches && rules.BelievesBeforeTruncating && believed != node)
        {
            steps.Add(ReplicationStepKind.Copy, state, id, believed, peer);
        }
    }

    /// <summary>
    /// Truncates a diverging follower (KIP-279). The leader reports its end offset for the follower's last
    /// epoch, or for the closest earlier epoch that it has. The follower removes everything after that.
    /// Several rounds may be needed.
    /// </summary>
    private static QuorumModelLog TruncateDiverging(QuorumModelLog log, QuorumModelLog leader)
    {
        var known = leader.UpTo(log.Epoch);
        return log.UpTo(known.Epoch).Truncate(known.End);
    }
}
