using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Models.Quorum;

/// <summary>
/// Tracks the candidates, votes, leader and leader's log of one Raft epoch. A method that returns a string
/// either describes a violation, or applies the step and returns null.
/// </summary>
internal sealed class TracedEpoch(LeaderEpoch number)
{
    private readonly SortedDictionary<int, NodeId> _votes = [];       // voter id to candidate
    private readonly SortedDictionary<int, QuorumModelLog> _claims = [];   // candidate id to its log
    private readonly SortedDictionary<int, Offset> _reported = [];    // voter id to replicated end offset

    private NodeId _leader = NodeId.None;
    private QuorumModelLog _log = QuorumModelLog.Empty;    // the leader's log, which only grows in the epoch

    public string? Vote(TracedNode voter, NodeId candidate)
    {
        var vote = _votes.GetValueOrDefault(voter.Id.Value, NodeId.None);
        if (vote != NodeId.None && vote != candidate)
        {
            return $"votes for node {candidate} in epoch {number}, after node {vote}";
        }
        if (voter.Id == candidate)
        {
            Claim(voter);
        }
        if (!_claims.TryGetValue(candidate.Value, out var claim))
        {
            return $"votes for node {candidate}, who does not stand for election in epoch {number}";
        }
        if (vote == NodeId.None && !claim.IsAsNewAs(voter.Log))
        {
            return $"has {voter.Log}, and votes for node {candidate}, who has {claim}";
        }
        _votes[voter.Id.Value] = candidate;
        return null;
    }

    public string? Elect(TracedNode node, LeaderEpoch epoch, IReadOnlyList<TracedNode> voters)
    {
        if (epoch != number)
        {
            return $"is elected in epoch {epoch}, and is in epoch {number}";
        }
        if (_leader != NodeId.None)
        {
            return $"is elected in epoch {number}, which node {_leader} has led";
        }
        var votes = voters.Count(voter => _votes.GetValueOrDefault(voter.Id.Value, NodeId.None) == node.Id);
        if (votes <= voters.Count / 2)
        {
            return $"is elected in epoch {number} with {votes} votes";
        }
        (_leader, _log) = (node.Id, node.Log);
        node.IsLeader = true;
        return null;
    }

    public string? Append(TracedNode node, Offset start, LeaderEpoch epoch, long count)
    {
        if (start != node.Log.End)
        {
            return $"appends at {start}, and its log ends at {node.Log.End}";
        }
        if (node.IsLeader ? epoch != number : _leader == node.Id)
        {
            return $"appends an entry of epoch {epoch}, which it does not lead";
        }
        var log = node.Log.Append(epoch, count);
        _log = node.IsLeader ? log : _log;
        if (!_log.StartsWith(log))
        {
            return $"appends an entry of epoch {epoch} at {start}, unlike the leader of epoch {number}";
        }
        node.Log = _log.Truncate(log.End);    // the same entries, but sharing memory with the leader's log
        return null;
    }

    public string? Truncate(TracedNode node, Offset end)
    {
        if (_leader == NodeId.None || node.IsLeader || end < node.Log.CommonEnd(_log))
        {
            return $"truncates the entry at {end}, and no leader of epoch {number} lacks it";
        }
        Report(node);
        node.Truncate(end);
        return null;
    }

    /// <summary>
    /// Assumes that the voter has reported its flushed entries, so the leader may count them from now on.
    /// Call before the voter loses any of these entries or leaves the epoch.
    /// </summary>
    public void Report(TracedNode voter)
    {
        if (_leader != NodeId.None && _log.HasEndOf(voter.FlushedLog))
        {
            _reported[voter.Id.Value] = Offset.Max(ReportOf(voter.Id), voter.Flushed);
        }
    }

    /// <summary>Checks that the leader may commit this prefix of its log.</summary>
    public string? Commit(QuorumModelLog log, IReadOnlyList<TracedNode> voters)
    {
        foreach (var voter in voters.Where(voter => voter.Epoch == number))
        {
            Report(voter);
        }
        var count = voters.Count(voter => ReportOf(voter.Id) >= log.End);
        if (count <= voters.Count / 2)
        {
            return $"commits up to {log.End}, which {count} voters have flushed";
        }
        return log.Epoch == number
            ? null
            : $"commits an entry of epoch {log.Epoch} by counting, as leader of epoch {number}";
    }

    private Offset ReportOf(NodeId voter) => _reported.GetValueOrDefault(voter.Value, Offset.Zero);

    /// <summary>
    /// Keeps the most up-to-date log that the candidate has advertised. After a restart it may request votes
    /// with a shorter log, while its earlier requests are still in flight.
    /// </summary>
    private void Claim(TracedNode candidate)
    {
        if (!_claims.TryGetValue(candidate.Id.Value, out var claim) || candidate.Log.IsAsNewAs(claim))
        {
            _claims[candidate.Id.Value] = candidate.Log;
        }
    }
}
