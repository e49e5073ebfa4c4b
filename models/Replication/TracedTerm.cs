using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Models.Replication;

/// <summary>Tracks a partition's state and its followers' fetch offsets during one leader epoch.</summary>
internal sealed class TracedTerm
{
    // Never enumerated, so hash order cannot affect results.
    private readonly Dictionary<NodeId, Offset> _fetched = [];

    /// <summary>The latest partition state in this epoch, or null if none was reported.</summary>
    public PartitionDecision? Decision { get; set; }

    /// <summary>The leader's log end offset when it took over, or null until then.</summary>
    public Offset? Start { get; set; }

    /// <summary>
    /// Returns the follower's highest accepted fetch offset, or None before its first fetch.
    /// </summary>
    public Offset Fetched(NodeId follower) => _fetched.GetValueOrDefault(follower, Offset.None);

    public void OnFetched(NodeId follower, Offset end) =>
        _fetched[follower] = Offset.Max(Fetched(follower), end);

    /// <summary>Returns an ISR or ELR member that has not fetched up to the offset, or null.</summary>
    public NodeId? FirstLagging(NodeId leader, Offset end)
    {
        foreach (var member in Decision?.Members ?? [])
        {
            if (member != leader && Fetched(member) < end)
            {
                return member;
            }
        }
        return null;
    }

    /// <summary>Whether the follower has reached the start of the epoch, and so may join the ISR.</summary>
    public bool HasCaughtUp(NodeId follower) => Start is { } start && Fetched(follower) >= start;
}
