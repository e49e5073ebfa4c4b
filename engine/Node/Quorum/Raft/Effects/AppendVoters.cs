using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Append a batch with a Voters record at <paramref name="At"/>. The log's first Voters record
/// (<paramref name="IsFirst"/>) is preceded by a KRaftVersion record.
/// </summary>
public sealed record AppendVoters(LeaderEpoch Epoch, Offset At, VoterSet Voters, bool IsFirst) : RaftEffect
{
    public Offset End => At + (IsFirst ? 2 : 1);
}
