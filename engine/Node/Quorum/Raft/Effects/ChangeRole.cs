using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Report that this replica's role or leader changed. The leader is None while unknown.</summary>
public sealed record ChangeRole(RaftRole Role, LeaderEpoch Epoch, NodeId Leader) : RaftEffect
{
    /// <summary>The first offset of the epoch if this replica is the leader; otherwise null.</summary>
    public Offset? EpochStart { get; init; }
}
