using Testbed.Foundation;
using Testbed.Models.Quorum;

namespace Testbed.Models.Replication;

/// <summary>
/// A broker's state in the replication model. It is either leader or follower in its epoch.
/// </summary>
public sealed record ReplicationNode
{
    /// <summary>The latest leader epoch that the broker knows.</summary>
    public LeaderEpoch Epoch { get; init; } = new(0);

    /// <summary>The replica's log. It is never flushed, so a crash may lose any suffix.</summary>
    public QuorumLog Log { get; init; } = QuorumLog.Empty;

    /// <summary>The offset below which the broker knows that records are committed.</summary>
    public Offset HighWatermark { get; init; }

    /// <summary>The leader state, or null on a follower.</summary>
    public ReplicationLeader? Leading { get; init; }

    /// <summary>
    /// The broker's state before its last crash, from which fetches may still be in flight. Set only with
    /// <see cref="ReplicationRules.CountsEarlierLives"/>.
    /// </summary>
    public ReplicationNode? Earlier { get; init; }

    /// <summary>On a leader, the start offset of its leader epoch.</summary>
    internal Offset EpochStart => Log.UpTo(new LeaderEpoch(Epoch.Value - 1)).End;
}
