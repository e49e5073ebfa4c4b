using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// The rules for granting votes. A "newcomer" is a static voter that started on an empty, unformatted disk
/// and has not caught up. It may have lost records that it had acknowledged, so stricter rules apply.
/// </summary>
public static class VoteRules
{
    /// <summary>
    /// A newcomer's response to a pre-vote that it would grant if it were allowed to vote. A candidate that
    /// is also a newcomer counts the response as granted, which is safe because it needs all voters to agree.
    /// Other candidates count the response as rejected.
    /// </summary>
    public const ErrorCode Agrees = ErrorCode.IneligibleReplica;

    /// <summary>
    /// True if the candidate's last epoch is higher, or is equal and its log is at least as long (Raft
    /// 5.4.1). Without this check a leader could lack committed records.
    /// </summary>
    public static bool IsUpToDate(EpochStart candidate, EpochStart own) =>
        candidate.Epoch > own.Epoch || (candidate.Epoch == own.Epoch && candidate.Start >= own.Start);

    /// <summary>
    /// A newcomer needs the votes of all voters, because an absent voter might have records that the others
    /// lost. Unformatted nodes therefore form a cluster only when all are running. Formatted nodes need only
    /// a majority, because formatting declares the cluster to be new.
    /// </summary>
    public static int VotesNeeded(bool isNewcomer, VoterSet voters) =>
        isNewcomer ? voters.Count : voters.Majority;

    /// <summary>
    /// Returns the candidate that a newcomer may vote for, or None. The candidate must have every record that
    /// the newcomer may have lost. That holds if it is the only voter that rejected the newcomer's pre-vote,
    /// because its log is then the most up to date. With more than four voters no candidate is trusted,
    /// because the others could have committed records without it.
    /// </summary>
    /// <param name="refusing">The voters that rejected the newcomer, after all voters have responded.</param>
    /// <param name="voters">All voters.</param>
    public static NodeId Trusted(IReadOnlyList<ReplicaKey> refusing, VoterSet voters) =>
        refusing is [var only] && voters.Count - 1 <= voters.Majority ? only.Node : NodeId.None;

    /// <summary>
    /// True if the vote request includes the voter's directory id. The candidate then has the record that
    /// added this directory to the voters. That record was written after the voter lost its old disk, so the
    /// candidate has everything committed before the loss. A newcomer may vote normally for such a candidate.
    /// </summary>
    /// <param name="asked">The voter's key in the vote request.</param>
    public static bool IsNamed(ReplicaKey asked) => !asked.Directory.IsZero;

    /// <summary>
    /// Grants one vote per epoch, and no new vote once the epoch has a leader. The same candidate gets the
    /// vote again, because the response may have been lost. The replica must already be in the candidate's
    /// epoch.
    /// </summary>
    public static bool CanGrantVote(ElectionState state, ReplicaKey candidate, bool isUpToDate) =>
        state.VotedFor.IsNone
            ? isUpToDate && state.Leader == NodeId.None
            : state.VotedFor == candidate;

    /// <summary>
    /// A pre-vote is not binding (KIP-996). A replica with a live leader rejects it, so that a node returning
    /// from a network partition does not depose a healthy leader.
    /// </summary>
    public static bool CanGrantPreVote(bool hasLiveLeader, bool isUpToDate) => !hasLiveLeader && isUpToDate;
}
