using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The settings and log state from which <see cref="CleanableRange"/> is computed.</summary>
public readonly record struct CleanableRule
{
    /// <summary>The first dirty offset in `cleaner-offset-checkpoint`, or None without an entry.</summary>
    public required Offset Checkpoint { get; init; }

    public required Offset LogStart { get; init; }

    public required Offset HighWatermark { get; init; }

    /// <summary>The first offset of the oldest undecided transaction, or the high watermark.</summary>
    public required Offset LastStable { get; init; }

    /// <summary>The wall clock, in milliseconds since 1970.</summary>
    public required long NowMs { get; init; }

    /// <summary>min.compaction.lag.ms: younger records are not compacted. 0 disables the limit.</summary>
    public required long MinLagMs { get; init; }

    /// <summary>max.compaction.lag.ms: an older dirty record triggers compaction (KIP-354).</summary>
    public required long MaxLagMs { get; init; }
}
