using Testbed.Foundation;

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
public abstract record QuorumCall(string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch);
