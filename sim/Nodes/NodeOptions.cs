using System.Collections.Generic;

namespace Testbed.Sim;

/// <summary>The options of one simulated machine.</summary>
public sealed record NodeOptions
{
    /// <summary>The host name. If empty, it is "n" followed by the node id.</summary>
    public string Host { get; init; } = "";

    /// <summary>The names of the log directories; at least one.</summary>
    public IReadOnlyList<string> DiskNames { get; init; } = ["data"];

    /// <summary>Whether the file systems are case-insensitive.</summary>
    public bool IgnoresCase { get; init; }

    /// <summary>The error of the wall clock, in milliseconds; random if null.</summary>
    public long? WallOffsetMs { get; init; }

    /// <summary>How much too fast the clock runs, in parts per million; random if null.</summary>
    public long? DriftPpm { get; init; }
}
