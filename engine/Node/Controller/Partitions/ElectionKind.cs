namespace Testbed.Node.Controller;

/// <summary>The policy of a partition leader election.</summary>
public enum ElectionKind
{
    /// <summary>
    /// Keeps the leader if possible; otherwise elects a replica with all committed records.
    /// </summary>
    Clean,

    /// <summary>Like Clean, but elects the first assigned replica if it qualifies.</summary>
    Preferred,

    /// <summary>Like Clean, but falls back to any online replica, which may lose records.</summary>
    Unclean,
}
