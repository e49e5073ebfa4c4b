using Testbed.Foundation;

namespace Testbed.Models.Quorum;

/// <summary>A quorum node's state, reconstructed from its events in order to check the next event.</summary>
internal sealed class TracedNode(NodeId id)
{
    public NodeId Id { get; } = id;

    public LeaderEpoch Epoch { get; set; } = new(0);

    /// <summary>Whether the node won its current epoch and has not resigned or restarted since.</summary>
    public bool IsLeader { get; set; }

    public QuorumModelLog Log { get; set; } = QuorumModelLog.Empty;

    public Offset Flushed { get; set; }

    public Offset HighWatermark { get; set; }

    public QuorumModelLog FlushedLog => Log.Truncate(Flushed);

    /// <summary>Truncates the log and caps the flushed offset at the new end.</summary>
    public void Truncate(Offset end)
    {
        Log = Log.Truncate(end);
        Flushed = Offset.Min(Flushed, end);
    }
}
