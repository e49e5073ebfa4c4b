using Testbed.Foundation;
using Steps = System.Collections.Generic.List<
    Testbed.Models.Checking.Transition<Testbed.Models.Quorum.QuorumState, Testbed.Models.Quorum.QuorumStep>>;

namespace Testbed.Models.Quorum;

/// <summary>
/// Generates the election steps of the Raft model. Each step method checks its preconditions, then adds the
/// resulting state.
/// </summary>
internal sealed class QuorumElections(QuorumBounds bounds, QuorumRules rules)
{
    public void AddSteps(QuorumState state, NodeId id, Steps steps)
    {
        Ask(state, id, steps);
        Stand(state, id, steps);
        Lead(state, id, steps);
        Resign(state, id, steps);
        foreach (var peer in bounds.Nodes)
        {
            if (peer != id)
            {
                PreVote(state, id, peer, steps);
                Vote(state, id, peer, steps);
            }
        }
    }

    /// <summary>The node times out waiting for a leader, and requests pre-votes (KIP-996).</summary>
    private void Ask(QuorumState state, NodeId id, Steps steps)
    {
        var node = state[id];
        if (bounds.HasPreVotes
            && node.Role is QuorumRole.Follower or QuorumRole.Candidate
            && node.Epoch.Value < bounds.Epochs)
        {
            var asking = rules.AsksInNextEpoch ? node.InEpoch(node.NextEpoch) : node;
            steps.Add(QuorumStepKind.Ask, state, id, asking with
            {
                Role = QuorumRole.Prospective,
                Votes = default(VoterBitSet).With(id),
            });
        }
    }

    /// <summary>
    /// Grants a pre-vote. A pre-vote is not binding, so the granting node's state does not change.
    /// </summary>
    private static void PreVote(QuorumState state, NodeId id, NodeId peer, Steps steps)
    {
        var (node, asking) = (state[id], state[peer]);
        if (asking.Role == QuorumRole.Prospective
            && node.Role != QuorumRole.Leader
            && node.Epoch <= asking.Epoch
            && !asking.Votes.Has(id)
            && asking.Log.IsAsNewAs(node.Log))
        {
            var counted = state.With(peer, asking with { Votes = asking.Votes.With(id) });
            steps.Add(QuorumStepKind.PreVote, counted, id, node, peer);
        }
    }

    /// <summary>
    /// The node becomes a candidate. Without pre-votes this may happen at any time, which covers every
    /// possible pre-vote result.
    /// </summary>
    private void Stand(QuorumState state, NodeId id, Steps steps)
    {
        var node = state[id];
        var isEncouraged = node.Role == QuorumRole.Prospective && node.Votes.Count >= bounds.Majority;
        if (node.Role != QuorumRole.Leader
            && node.Epoch.Value < bounds.Epochs
            && (isEncouraged || !bounds.HasPreVotes))
        {
            var votes = rules.CountsStaleVotes ? node.Votes : default;
            steps.Add(QuorumStepKind.Stand, state, id, node with
            {
                Epoch = node.NextEpoch,
                Role = QuorumRole.Candidate,
                Vote = id,
                VoteGiven = id,
                Votes = votes.With(id),
            });
        }
    }

    private void Vote(QuorumState state, NodeId id, NodeId peer, Steps steps)
    {
        var candidate = state[peer];
        if (candidate.Role != QuorumRole.Candidate || candidate.Epoch < state[id].Epoch)
        {
            return;
        }
        var node = state[id].InEpoch(candidate.Epoch);
        if ((node.Vote == NodeId.None || node.Vote == peer)
            && !candidate.Votes.Has(id)
            && (IsVoteUnchecked(node, peer) || candidate.Log.IsAsNewAs(node.Log)))
        {
            var counted = state.With(peer, candidate with { Votes = candidate.Votes.With(id) });
            steps.Add(QuorumStepKind.Vote, counted, id, node with { Vote = peer, VoteGiven = peer }, peer);
        }
    }

    private bool IsVoteUnchecked(QuorumNode node, NodeId candidate) =>
        rules.VotesForOlderLogs || (rules.RepeatsVotesUnchecked && node.Vote == candidate);

    /// <summary>
    /// The candidate becomes leader and appends an entry at once, because it can commit older entries only
    /// together with an entry of its own epoch.
    /// </summary>
    private void Lead(QuorumState state, NodeId id, Steps steps)
    {
        var node = state[id];
        if (node.Role == QuorumRole.Candidate
            && node.Votes.Count >= bounds.Majority
            && bounds.HasRoom(node.Log))
        {
            steps.Add(QuorumStepKind.Lead, state, id, node with
            {
                Role = QuorumRole.Leader,
                Log = node.Log.Append(node.Epoch),
                Votes = default,
                Reported = bounds.NothingReported,
            });
        }
    }

    private void Resign(QuorumState state, NodeId id, Steps steps)
    {
        if (state[id].Role == QuorumRole.Leader)
        {
            steps.Add(QuorumStepKind.Resign, state, id, state[id].StepDown(rules));
        }
    }
}
