using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Requests the snapshot chunk that starts at <paramref name="Position"/> (KIP-630).</summary>
public sealed record FetchSnapshotCall(
    string ClusterId, ReplicaKey From, ReplicaKey To, LeaderEpoch Epoch, SnapshotId Snapshot, long Position)
    : QuorumCall(ClusterId, From, To, Epoch);
