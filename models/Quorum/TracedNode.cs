using Testbed.Foundation;

namespace Testbed.Models.Quorum;

/// <summary>A quorum node's state, reconstructed from its events in order to check the next event.</summary>
internal sealed class TracedNode(NodeId id)
{
    public NodeId Id { get; } = id;

    public LeaderEpoch Epoch { get; set; } = new(0);

    /// <summary>Whether the node won its current epoch and has not resigned or restarted since.</summary>
    public bool IsLeader { get; set; }

    public QuorumLog Log { get; set; } = QuorumLog.Empty;

    public Offset Flushed { get; set; }

    public Offset HighWatermark { get; set; }

    public QuorumLog FlushedLog => Log.Cut(Flushed);

    /// <summary>Truncates the log and caps the flushed offset at the new end.</summary>
    public void Cut(Offset end)
    {
        Log = Log.Cut(end);
        Flushed = Offset.Min(Flushed, end);
    }
}
