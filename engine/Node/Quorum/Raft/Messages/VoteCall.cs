using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Quorum;

/// <summary>
/// Requests a vote in <see cref="QuorumCall.Epoch"/>. A pre-vote only asks whether the vote would be granted
/// in the next epoch (KIP-996). <paramref name="LogEnd"/> is the candidate's log end offset and the epoch of
/// its last record.
/// </summary>
public sealed record VoteCall(
    string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch, EpochStart LogEnd, bool IsPreVote)
    : QuorumCall(ClusterId, From, To, Epoch);
