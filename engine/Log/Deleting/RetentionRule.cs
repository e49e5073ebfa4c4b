using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The settings and log state that <see cref="Retention"/> uses for its decision.</summary>
internal readonly record struct RetentionRule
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

    /// <inheritdoc cref="LogSettings.KeepsRecentWrites"/>
    internal bool KeepsRecentWrites { get; init; }

    /// <summary>Whether the active segment goes too, once its records are below the start.</summary>
    internal bool DeletesEmptiedActive { get; init; }

    /// <summary>Returns the limits of the whole log, or those of the local part of a tiered log.</summary>
    internal static RetentionRule Of(
        PartitionLog log, LogSettings settings, Offset committed, long nowMs, bool isLocal) => new()
    {
        DeletesByPolicy = isLocal || settings.IsDeleted,
        RetentionMs = isLocal ? settings.LocalRetentionMs : settings.RetentionMs,
        RetentionBytes = isLocal ? settings.LocalRetentionBytes : settings.RetentionBytes,
        LogStart = log.StartOffset,
        HighWatermark = committed,
        NowMs = nowMs,
        KeepsRecentWrites = settings.KeepsRecentWrites,
        DeletesEmptiedActive = log.LogDir.Room.IsFull || settings.IsTiered,
    };
}
