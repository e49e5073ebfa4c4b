using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The topic settings that apply to a log. Times are in milliseconds.</summary>
/// <param name="SegmentBytes">segment.bytes: the maximum segment size, unless one batch is larger.</param>
/// <param name="IndexIntervalBytes">index.interval.bytes: one index entry for about this many bytes.</param>
/// <param name="SyncBeforeAcknowledge">
/// True for durability=fsync or flush.messages=1. A batch then counts as stored only after it is synced.
/// </param>
internal sealed record LogSettings(int SegmentBytes, int IndexIntervalBytes, bool SyncBeforeAcknowledge)
{
    /// <summary>producer.id.expiration.ms: a producer's state expires after this idle time.</summary>
    public int ProducerExpirationMs { get; init; } = 86_400_000;

    /// <summary>producer.id.retry.window.ms: a crowded node may forget a producer after this time.</summary>
    internal int ProducerRetryWindowMs { get; init; } = Limits.ProducerRetryWindowMs;

    /// <summary>segment.ms: the log rolls when a batch is this much newer than the segment's first.</summary>
    public long SegmentMs { get; init; } = 604_800_000;

    /// <summary>segment.jitter.ms: the maximum random reduction of segment.ms, to spread out rolls.</summary>
    public long SegmentJitterMs { get; init; }

    /// <summary>segment.index.bytes: the log rolls when either index reaches this size.</summary>
    public int SegmentIndexBytes { get; init; } = 10_485_760;

    /// <summary>
    /// flush.messages: a write that leaves this many records unsynced is synced before it counts as written.
    /// </summary>
    public long FlushMessages { get; init; } = long.MaxValue;

    /// <summary>
    /// Whether the syncs of <see cref="FlushMessages"/> bypass the <see cref="SharedSyncs"/>. The metadata
    /// log must not wait for the records of all partitions.
    /// </summary>
    internal bool SyncsAlone { get; init; }

    /// <summary>flush.ms: a written record is synced at most this much later.</summary>
    public long FlushMs { get; init; } = long.MaxValue;

    /// <summary>Whether flush.messages or flush.ms is set.</summary>
    public bool IsFlushLimited => FlushMessages < long.MaxValue || FlushMs < long.MaxValue;

    /// <summary>preallocate: reserve disk space for a new segment if twice that much is free.</summary>
    public bool IsPreallocated { get; init; }

    /// <summary>
    /// Whether cleanup.policy includes "compact". Offset gaps are then legal anywhere, so a gap does not
    /// reveal a lost segment.
    /// </summary>
    public bool IsCompacted { get; init; }

    /// <summary>Whether cleanup.policy includes "delete".</summary>
    public bool IsDeleted { get; init; } = true;

    /// <summary>retention.ms: segments whose newest record is older are deleted. -1 is unlimited.</summary>
    public long RetentionMs { get; init; } = -1;

    /// <summary>Whether retention by time also keeps a segment that was written to recently.</summary>
    internal bool KeepsRecentWrites { get; init; }

    /// <summary>retention.bytes: the log size above which segments are deleted. -1 is unlimited.</summary>
    public long RetentionBytes { get; init; } = -1;

    /// <summary>Whether a coordinator deletes the records below its snapshots, as for share state.</summary>
    internal bool IsPruned { get; init; }

    /// <summary>remote.storage.enable: a segment stays until it is in the object store.</summary>
    internal bool IsTiered { get; init; }

    /// <summary>local.retention.ms: like <see cref="RetentionMs"/>, for uploaded segments.</summary>
    internal long LocalRetentionMs { get; init; } = -1;

    /// <summary>local.retention.bytes: like <see cref="RetentionBytes"/>, for uploaded segments.</summary>
    internal long LocalRetentionBytes { get; init; } = -1;

    /// <summary>min.compaction.lag.ms: younger records are not compacted.</summary>
    public long MinCompactionLagMs { get; init; }

    /// <summary>max.compaction.lag.ms: an older dirty record triggers compaction.</summary>
    public long MaxCompactionLagMs { get; init; } = long.MaxValue;

    /// <summary>min.cleanable.dirty.ratio in millionths: the dirty ratio that triggers compaction.</summary>
    public int MinDirtyPerMillion { get; init; } = 500_000;

    /// <summary>
    /// delete.retention.ms: how long tombstones and markers are kept after their first compaction.
    /// </summary>
    public long DeleteRetentionMs { get; init; } = 86_400_000;

    /// <summary>file.delete.delay.ms: how long a removed segment's files stay on disk.</summary>
    public long FileDeleteDelayMs { get; init; } = 60_000;

    /// <summary>
    /// After this many bytes the log saves its indexes and a producer snapshot and advances its recovery
    /// point, without a roll. This limits the scan after a crash. Applies only to logs that sync every write.
    /// </summary>
    public long RecoveredTailBytes { get; init; } = Limits.RecoveredTailBytes;

    /// <summary>Whether any flush limit is stricter than in <paramref name="other"/>.</summary>
    public bool IsFlushedSooner(LogSettings other) =>
        (SyncBeforeAcknowledge && !other.SyncBeforeAcknowledge)
        || FlushMessages < other.FlushMessages
        || FlushMs < other.FlushMs;

    /// <summary>Whether retention could delete a record that it keeps with the other settings.</summary>
    internal bool RetainsLessThan(LogSettings other) => (other.IsTiered && !IsTiered)
        || (IsDeleted && (IsLower(RetentionMs, other.IsDeleted ? other.RetentionMs : -1)
            || IsLower(RetentionBytes, other.IsDeleted ? other.RetentionBytes : -1)
            || (RetentionMs >= 0 && other.KeepsRecentWrites && !KeepsRecentWrites)));

    /// <summary>Whether compaction could delete a record that it keeps with the other settings.</summary>
    internal bool CompactsMoreThan(LogSettings other) => IsCompacted && (!other.IsCompacted
        || MinCompactionLagMs < other.MinCompactionLagMs || DeleteRetentionMs < other.DeleteRetentionMs);

    private static bool IsLower(long limit, long other) => limit >= 0 && (other < 0 || limit < other);

    public static LogSettings Default { get; } = new(1 << 30, 4096, false);
}
