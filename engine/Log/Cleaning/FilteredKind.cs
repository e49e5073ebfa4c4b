namespace Testbed.Log;

/// <summary>The effect of filtering on a batch.</summary>
public enum FilteredKind
{
    /// <summary>The batch is kept byte for byte.</summary>
    Unchanged = 0,

    /// <summary>A new batch replaces the original.</summary>
    Rebuilt,

    /// <summary>The whole batch is removed.</summary>
    Dropped,

    /// <summary>The records cannot be decoded or encoded, so the compaction must stop.</summary>
    Unreadable,
}
