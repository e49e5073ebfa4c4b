using Testbed.Log;

namespace Testbed.Node.Quorum;

/// <summary>
/// The result of validating a fetch offset and epoch against the leader's log. The fetch is valid if both
/// fields are null.
/// </summary>
/// <param name="Diverging">Set if the logs diverge, at or below this epoch's end offset.</param>
/// <param name="Snapshot">The snapshot to fetch if the requested records were deleted.</param>
public readonly record struct FetchPosition(EpochStart? Diverging, SnapshotId? Snapshot)
{
    public static FetchPosition Following => default;

    public bool IsFollowing => Diverging is null && Snapshot is null;

    public static FetchPosition Parted(EpochStart end) => new(end, null);

    public static FetchPosition Behind(SnapshotId snapshot) => new(null, snapshot);
}
