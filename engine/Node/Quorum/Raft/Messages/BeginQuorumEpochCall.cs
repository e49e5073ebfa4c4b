using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Announces a leader and its epoch to a voter that is not fetching from it.</summary>
public sealed record BeginQuorumEpochCall(string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch)
    : QuorumCall(ClusterId, From, To, Epoch)
{
    /// <summary>The leader's endpoint; null if the request has none.</summary>
    public VoterEndpoint? LeaderEndpoint { get; init; }
}
