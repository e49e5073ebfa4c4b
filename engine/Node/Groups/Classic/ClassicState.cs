namespace Testbed.Node.Groups;

/// <summary>The state of a classic group. The names are Kafka's and are visible to clients.</summary>
public enum ClassicState
{
    /// <summary>The group has no members, but may still have committed offsets.</summary>
    Empty = 0,

    /// <summary>The coordinator waits for the members to rejoin.</summary>
    PreparingRebalance,

    /// <summary>A new generation has begun, and the coordinator waits for the leader's assignment.</summary>
    CompletingRebalance,

    /// <summary>The leader's assignment is committed and available to every member.</summary>
    Stable,
}
