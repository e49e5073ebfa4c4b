using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Quorum;

/// <summary>A Raft request from one replica to another, independent of the wire format.</summary>
/// <param name="ClusterId">
/// The sender's cluster id. Requests from other clusters are rejected (KAFKA-12440).
/// </param>
/// <param name="From">The sender. Its directory id is zero if the wire request has none.</param>
/// <param name="To">
/// The target; None if any replica will do. A node whose disk was replaced rejects requests addressed to its
/// old directory id.
/// </param>
/// <param name="Epoch">The sender's current epoch; for a candidate, the epoch that it wants to lead.</param>
internal closed record QuorumCall(string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch)
{
    /// <summary>The sender's incarnation id, which only the receiver sets; zero if it is unknown.</summary>
    internal Uuid Incarnation { get; init; }
}

/// <summary>
/// Requests a vote in <see cref="QuorumCall.Epoch"/>. A pre-vote only asks whether the vote would be granted
/// in the next epoch (KIP-996). <paramref name="LogEnd"/> is the candidate's log end offset and the epoch of
/// its last record.
/// </summary>
internal sealed record VoteCall(
    string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch, EpochStart LogEnd, bool IsPreVote)
    : QuorumCall(ClusterId, From, To, Epoch);

/// <summary>Announces a leader and its epoch to a voter that is not fetching from it.</summary>
internal sealed record BeginQuorumEpochCall(
    string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch)
    : QuorumCall(ClusterId, From, To, Epoch)
{
    /// <summary>The leader's endpoint; null if the request has none.</summary>
    public VoterEndpoint? LeaderEndpoint { get; init; }
}

/// <summary>Announces that a leader resigns, and lists its preferred successors, longest log first.</summary>
internal sealed record EndQuorumEpochCall(
    string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch, IReadOnlyList<ReplicaKey> Successors)
    : QuorumCall(ClusterId, From, To, Epoch);

/// <summary>
/// Requests the records from <paramref name="LogEnd"/> on. All records below must be durable on the sender,
/// because the leader treats the fetch as their acknowledgement.
/// </summary>
/// <param name="ClusterId">The sender's cluster id.</param>
/// <param name="From">The fetching replica.</param>
/// <param name="To">The target replica; None on the receiving side, because Fetch has no such field.</param>
/// <param name="Epoch">The sender's current epoch.</param>
/// <param name="LogEnd">The sender's log end offset and the epoch of its last record.</param>
/// <param name="HighWatermark">The sender's high watermark (KIP-1166).</param>
/// <param name="MaxWaitMs">How long the leader may wait for new data.</param>
internal sealed record FetchCall(
    string ClusterId,
    ReplicaKey From,
    ReplicaKey To,
    LeaderEpoch Epoch,
    EpochStart LogEnd,
    Offset HighWatermark,
    int MaxWaitMs)
    : QuorumCall(ClusterId, From, To, Epoch);

/// <summary>Requests the snapshot chunk that starts at <paramref name="Position"/> (KIP-630).</summary>
internal sealed record FetchSnapshotCall(
    string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch, SnapshotId Snapshot, long Position)
    : QuorumCall(ClusterId, From, To, Epoch);
