using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Append the epoch's first batch, a LeaderChange record, at <paramref name="At"/>. With
/// <paramref name="IsNamingVoters"/>, the log has no voter set yet, and KRaftVersion and Voters records
/// follow in the same batch.
/// </summary>
public sealed record AppendLeaderChange(
    LeaderEpoch Epoch,
    Offset At,
    VoterSet Voters,
    IReadOnlyList<ReplicaKey> Granting,
    bool IsNamingVoters) : RaftEffect
{
    public Offset End => At + (IsNamingVoters ? 3 : 1);
}
