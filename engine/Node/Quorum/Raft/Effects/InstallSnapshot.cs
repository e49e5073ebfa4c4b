namespace Testbed.Node.Quorum;

/// <summary>
/// Make a fully downloaded snapshot durable, reset the log to start at the snapshot's end, and load the
/// snapshot. Then call <see cref="RaftCore.OnSnapshotInstalled"/> or
/// <see cref="RaftCore.OnSnapshotRefused"/>.
/// </summary>
public sealed record InstallSnapshot(SnapshotId Snapshot) : RaftEffect;
