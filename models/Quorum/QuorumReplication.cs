using Testbed.Foundation;
using Steps = System.Collections.Generic.List<
    Testbed.Models.Checking.Transition<Testbed.Models.Quorum.QuorumState, Testbed.Models.Quorum.QuorumStep>>;

namespace Testbed.Models.Quorum;

/// <summary>Generates the steps of the Raft model that append, flush, replicate and commit entries.</summary>
internal sealed class QuorumReplication(QuorumBounds bounds, QuorumRules rules)
{
    public void AddSteps(QuorumState state, NodeId id, Steps steps)
    {
        Append(state, id, steps);
        Flush(state, id, steps);
        Commit(state, id, steps);
        foreach (var peer in bounds.Nodes)
        {
            if (peer != id)
            {
                Report(state, id, peer, steps);
                Copy(state, id, peer, steps);
            }
        }
    }

    private void Append(QuorumState state, NodeId id, Steps steps)
    {
        var node = state[id];
        if (node.Role == QuorumRole.Leader && bounds.HasRoom(node.Log))
        {
            steps.Add(QuorumStepKind.Append, state, id, node with { Log = node.Log.Append(node.Epoch) });
        }
    }

    private static void Flush(QuorumState state, NodeId id, Steps steps)
    {
        var node = state[id];
        if (node.Flushed < node.Log.End)
        {
            steps.Add(QuorumStepKind.Flush, state, id, node with { Flushed = node.Log.End });
        }
    }

    /// <summary>The leader receives a fetch request and learns the follower's log end offset.</summary>
    private void Report(QuorumState state, NodeId id, NodeId peer, Steps steps)
    {
        var (node, leader) = (state[id], state[peer]);
        if (leader.Role == QuorumRole.Leader
            && node.Role == QuorumRole.Follower
            && node.Epoch == leader.Epoch
            && (rules.FollowerReportsUnflushed || node.Flushed == node.Log.End)
            && (rules.CountsDivergingLogs || leader.Log.HasEndOf(node.Log))
            && node.Log.End > leader.Reported[id.Value])
        {
            var reported = leader.Reported.SetItem(id.Value, node.Log.End);
            var counted = state.With(peer, leader with { Reported = reported });
            steps.Add(QuorumStepKind.Report, counted, id, node, peer);
        }
    }

    /// <summary>
    /// The follower receives a fetch response with one entry or with the diverging epoch. A response with
    /// several entries is modelled as several steps.
    /// </summary>
    private void Copy(QuorumState state, NodeId id, NodeId peer, Steps steps)
    {
        var leader = state[peer];
        if (leader.Role != QuorumRole.Leader
            || leader.Epoch < state[id].Epoch
            || (leader.Epoch == state[id].Epoch && state[id].Role == QuorumRole.Leader))
        {
            return;
        }
        var node = state[id].InEpoch(leader.Epoch).StepDown(rules);
        var matches = leader.Log.HasEndOf(node.Log);
        var log = matches || rules.AppendsToDivergingLogs
            ? WithNext(node.Log, leader.Log)
            : TruncateDiverging(node.Log, leader.Log);
        var committed = matches || rules.BelievesBeforeTruncating
            ? Offset.Min(leader.HighWatermark, log.End)
            : Offset.Zero;
        var copied = node with
        {
            Log = log,
            Flushed = Offset.Min(node.Flushed, log.End),
            HighWatermark = Offset.Max(node.HighWatermark, committed),
        };
        if (copied != state[id])
        {
            steps.Add(QuorumStepKind.Copy, state, id, copied, peer);
        }
    }

    private static QuorumModelLog WithNext(QuorumModelLog log, QuorumModelLog leader) =>
        log.End < leader.End ? log.Append(leader.EpochAt(log.End)) : log;

    /// <summary>
    /// Truncates a diverging follower. The leader reports its end offset for the follower's last epoch, or
    /// for the closest earlier epoch that it has. The follower removes everything after that. Several rounds
    /// may be needed.
    /// </summary>
    private static QuorumModelLog TruncateDiverging(QuorumModelLog log, QuorumModelLog leader)
    {
        var known = leader.UpTo(log.Epoch);
        return log.UpTo(known.Epoch).Truncate(known.End);
    }

    /// <summary>
    /// Commits the entries that a majority has flushed, if the last one is from the leader's epoch.
    /// </summary>
    private void Commit(QuorumState state, NodeId id, Steps steps)
    {
        var node = state[id];
        if (node.Role != QuorumRole.Leader)
        {
            return;
        }
        var own = rules.LeaderCountsUnflushed ? node.Log.End : node.Flushed;
        var ends = node.Reported.SetItem(id.Value, own).Sort(static (one, other) => other.CompareTo(one));
        var end = ends[bounds.Majority - 1];
        if (end > node.HighWatermark
            && (rules.CommitsEarlierEpochs || node.Log.EpochAt(end - 1) == node.Epoch))
        {
            var committed = node.Log.Truncate(end);
            var known = committed.End > state.Committed.End
                ? state with { Committed = committed, CommittedIn = node.Epoch }
                : state;
            steps.Add(QuorumStepKind.Commit, known, id, node with { HighWatermark = end });
        }
    }
}
