using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// The leader's response to a fetch. It has at most one of three things: new batches, the diverging epoch, or
/// a snapshot id if the requested records were deleted.
/// </summary>
public sealed record FetchAnswer(LeaderEpoch Epoch, NodeId Leader, Offset HighWatermark)
    : QuorumAnswer(ErrorCode.None, Epoch, Leader)
{
    /// <summary>Whole batches from the fetch offset; empty if there is nothing new.</summary>
    public IReadOnlyList<LogBatch> Batches { get; init; } = [];

    /// <summary>
    /// Set if the logs diverge: the leader's highest epoch that is not above the last fetched epoch, and its
    /// end offset (KIP-595).
    /// </summary>
    public EpochStart? Diverging { get; init; }

    public SnapshotId? Snapshot { get; init; }
}
