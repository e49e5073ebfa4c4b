using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The settings and log state that <see cref="Retention"/> uses for its decision.</summary>
public readonly record struct RetentionRule
{
    /// <summary>The value of retention.ms and retention.bytes that keeps everything.</summary>
    public const long Unlimited = -1;

    /// <summary>Whether cleanup.policy includes "delete", which enables both limits below.</summary>
    public required bool DeletesByPolicy { get; init; }

    /// <summary>retention.ms. A negative value means unlimited.</summary>
    public required long RetentionMs { get; init; }

    /// <summary>retention.bytes. A negative value means unlimited.</summary>
    public required long RetentionBytes { get; init; }

    /// <summary>The log start offset. Records below it count as deleted (DeleteRecords, KIP-107).</summary>
    public required Offset LogStart { get; init; }

    public required Offset HighWatermark { get; init; }

    /// <summary>The wall clock, in milliseconds since 1970.</summary>
    public required long NowMs { get; init; }
}
