using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The active segment as it will be when all that is appended has been written. Decides, when a batch is
/// appended, whether it begins another segment: by size, time, index size, and because an index holds offsets
/// as 31 bits behind the segment's first. A log that syncs anyway also gets checkpoints within a segment.
/// </summary>
internal sealed class SegmentRoller(IShard shard, ProducerStates producers)
{
    private readonly Prng _jitter = shard.Random("segment-jitter");
    private bool _hasSegment;
    private long _bytesSinceCheckpoint;
    private Offset _baseOffset;
    private long _sizeBytes;
    private long _bytesSinceEntry;
    private int _entries;              // of the offset index; the time index has at most as many
    private long _firstTimestampMs;    // -1: there is none
    private Instant _since;
    private long _earlierMs;           // of segment.ms

    /// <summary>A segment begins, rolled earlier than segment.ms by at most its jitter.</summary>
    public void Begin(Offset baseOffset, LogSettings settings)
    {
        _hasSegment = true;
        _bytesSinceCheckpoint = 0;
        _baseOffset = baseOffset;
        _sizeBytes = 0;
        _bytesSinceEntry = 0;
        _entries = 0;
        _firstTimestampMs = -1;
        _since = shard.Now;
        var spreadMs = long.Min(settings.SegmentJitterMs, settings.SegmentMs);
        _earlierMs = spreadMs <= 0 ? 0 : _jitter.Between(0, spreadMs);
    }

    /// <summary>The segment has been found, or cut, like this.</summary>
    public void Resume(Segment active, long firstTimestampMs, LogSettings settings)
    {
        Begin(active.BaseOffset, settings);
        _sizeBytes = active.SizeBytes;
        _bytesSinceCheckpoint = active.SizeBytes;
        _entries = active.Indexes!.Offsets.Count;
        _firstTimestampMs = firstTimestampMs;
    }

    /// <summary>
    /// What comes before this batch, whose producer is not in the state yet; usually null.
    /// </summary>
    /// <param name="logEnd">Compaction may have left a copy nothing between there and the batch.</param>
    /// <param name="batch">Comes next.</param>
    /// <param name="settings">Of the log.</param>
    public RecoveryCheckpoint? Before(Offset logEnd, in BatchSpan batch, LogSettings settings)
    {
        RecoveryCheckpoint? checkpoint = null;
        // Segments follow one another without gap, but for one that no index could hold.
        var at = batch.EndOffset - logEnd > int.MaxValue ? batch.BaseOffset : logEnd;
        if (MustRoll(batch, settings, shard.Now))
        {
            checkpoint = new RecoveryCheckpoint(at, _hasSegment ? Snapshot() : null, true);
            Begin(at, settings);
        }
        else if (settings.SyncBeforeAcknowledge && _bytesSinceCheckpoint >= settings.RecoveredTailBytes)
        {
            shard.Trace.Mark("milestone-without-roll");
            checkpoint = new RecoveryCheckpoint(at, Snapshot(), false);
        }
        _bytesSinceCheckpoint = (checkpoint is null ? _bytesSinceCheckpoint : 0) + batch.SizeBytes;
        Add(batch, settings);
        return checkpoint;
    }

    private bool MustRoll(in BatchSpan next, LogSettings settings, Instant now) =>
        !_hasSegment
        || (_sizeBytes > 0
            && (_sizeBytes + next.SizeBytes > settings.SegmentBytes
                || AgeMs(next, now) > settings.SegmentMs - _earlierMs
                || IsIndexFull(settings.SegmentIndexBytes)
                || next.EndOffset - _baseOffset > int.MaxValue));

    /// <summary>
    /// The batch will lie at the segment's end. Grows as <see cref="SegmentIndexes"/> will.
    /// </summary>
    private void Add(in BatchSpan batch, LogSettings settings)
    {
        if (_sizeBytes == 0)
        {
            _firstTimestampMs = batch.MaxTimestampMs;
        }
        if (_bytesSinceEntry > settings.IndexIntervalBytes)
        {
            _entries++;
            _bytesSinceEntry = 0;
        }
        _sizeBytes += batch.SizeBytes;
        _bytesSinceEntry += batch.SizeBytes;
    }

    /// <summary>
    /// By the records' timestamps, so that a copy rolls where the original has; by the clock when they have
    /// none.
    /// </summary>
    private long AgeMs(in BatchSpan next, Instant now) => _firstTimestampMs >= 0
        ? next.MaxTimestampMs - _firstTimestampMs
        : now.MsSince(_since);

    private bool IsIndexFull(int maxBytes) =>
        _entries >= maxBytes / OffsetIndex.EntryBytes || _entries >= maxBytes / TimeIndex.EntryBytes - 1;

    private byte[] Snapshot() => ProducerSnapshot.Format(producers);
}

/// <summary>
/// A point of the log behind which recovery need not look: once it is reached, everything below is on the
/// disk for good, and so are the indexes and the producers' state at exactly this offset.
/// </summary>
/// <param name="At">Everything below is written before.</param>
/// <param name="Snapshot">
/// The producers' state after all below and nothing above (KAFKA-6683), taken when the batch behind it was
/// appended; null at the beginning of a log.
/// </param>
/// <param name="BeginsSegment">A new segment begins here.</param>
internal sealed record RecoveryCheckpoint(Offset At, byte[]? Snapshot, bool BeginsSegment)
{
    /// <summary>
    /// Nothing more is expected in the segment that ends here: it needs no more space than it takes.
    /// </summary>
    public bool EndsSegment { get; init; } = BeginsSegment;
}
