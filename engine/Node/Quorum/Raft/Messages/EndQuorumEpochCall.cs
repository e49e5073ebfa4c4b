using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Announces that a leader resigns, and lists its preferred successors, longest log first.</summary>
public sealed record EndQuorumEpochCall(
    string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch, IReadOnlyList<ReplicaKey> Successors)
    : QuorumCall(ClusterId, From, To, Epoch);
