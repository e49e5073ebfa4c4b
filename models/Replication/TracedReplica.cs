using Testbed.Foundation;

namespace Testbed.Models.Replication;

/// <summary>A replica's state, reconstructed from its events in order to check the next event.</summary>
internal sealed class TracedReplica(NodeId id)
{
    public NodeId Id { get; } = id;

    public TracedLog Log { get; } = new();

    /// <summary>The offset below which the log is written, at least to the page cache.</summary>
    public Offset Written { get; set; }

    /// <summary>The current leader epoch. None after a restart, until the replica leads or follows.</summary>
    public LeaderEpoch Epoch { get; private set; } = LeaderEpoch.None;

    public bool IsLeader { get; private set; }

    /// <summary>The last high watermark that the replica reported as leader of this epoch.</summary>
    public Offset HighWatermark { get; set; }

    /// <summary>
    /// True just after a restart, when the replica may have lost records without the controller knowing yet.
    /// </summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>
    /// The latest epoch before a restart. Fetches up to this epoch may predate the restart.
    /// </summary>
    public LeaderEpoch RestartedIn { get; private set; } = LeaderEpoch.None;

    /// <summary>The first offset at which the log differs from the committed records, or null.</summary>
    public Offset? Differs { get; set; }

    /// <summary>
    /// The log has every committed record below this offset. The offset may be above the last committed
    /// record, because it is the log end offset if nothing differs.
    /// </summary>
    public Offset Agreed => Differs ?? Log.End;

    public void Enter(LeaderEpoch epoch, bool isLeader)
    {
        (Epoch, IsLeader, HighWatermark) = (epoch, isLeader, Offset.Zero);
        IsInDoubt = false;
    }

    public void Restart()
    {
        RestartedIn = Epoch > RestartedIn ? Epoch : RestartedIn;
        Enter(LeaderEpoch.None, isLeader: false);
        IsInDoubt = true;
    }

    /// <summary>
    /// Truncates the log to the offset, or moves its end forward to the offset without records.
    /// </summary>
    public void EndAt(Offset end)
    {
        Written = end > Log.End ? end : Offset.Min(Written, end);
        Log.EndAt(end);
        Differs = Differs >= end ? null : Differs;
    }

    /// <summary>Restarts the log empty at the offset, and forgets any earlier divergence.</summary>
    public void ResetAt(Offset start)
    {
        EndAt(start);
        Differs = null;
    }

    /// <summary>Notes that the replica's batch at this offset differs from the committed batch.</summary>
    public void Differ(Offset at) => Differs = Offset.Min(Differs ?? at, at);
}
