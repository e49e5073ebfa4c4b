namespace Testbed.Node.Groups;

/// <summary>The state of a consumer group. The names are Kafka's and are visible to clients.</summary>
public enum ConsumerState
{
    Empty = 0,

    /// <summary>The target assignment is older than the group epoch.</summary>
    Assigning,

    /// <summary>At least one member has not reached its target assignment.</summary>
    Reconciling,

    Stable,
}
