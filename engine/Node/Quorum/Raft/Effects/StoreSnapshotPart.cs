using System;

namespace Testbed.Node.Quorum;

/// <summary>
/// Write a fetched snapshot chunk at <paramref name="Position"/>. Position 0 starts a new file.
/// </summary>
public sealed record StoreSnapshotPart(SnapshotId Snapshot, long Position, ReadOnlyMemory<byte> Bytes)
    : RaftEffect;
