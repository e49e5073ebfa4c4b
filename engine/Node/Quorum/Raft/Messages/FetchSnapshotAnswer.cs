using System;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// A non-empty chunk of a snapshot, starting at <paramref name="Position"/>. <paramref name="SizeBytes"/> is
/// the size of the whole snapshot.
/// </summary>
public sealed record FetchSnapshotAnswer(
    LeaderEpoch Epoch,
    NodeId Leader,
    SnapshotId Snapshot,
    long SizeBytes,
    long Position,
    ReadOnlyMemory<byte> Bytes)
    : QuorumAnswer(ErrorCode.None, Epoch, Leader);
