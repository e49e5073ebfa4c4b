using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Finds the bytes of whole batches for a fetch. A reader that follows the log begins at a known batch; one
/// that goes on where it has read before costs the header of the batch behind; any other a few kilobytes of
/// headers. What this process has neither written nor seen before is checked.
/// </summary>
internal sealed class LogReader(IShard shard, PartitionLog log, LogStore store, SegmentLoader loader)
{
    /// <summary>
    /// Below this limit answers are cut at the exact batch, above it at the index entry before the limit.
    /// </summary>
    private const int ExactCutBytes = 16 * 1024;

    private readonly SliceCheck _check = new(shard, log);

    /// <summary>
    /// The batches from the one that holds <paramref name="from"/> on, as many whole ones as fit into
    /// <paramref name="maxBytes"/>, all below <paramref name="bound"/>, from one segment. With
    /// <paramref name="atLeastOne"/> the first comes even when it is larger (KIP-74).
    /// </summary>
    public async EngineTask<LogSlice> Read(Offset from, Offset bound, int maxBytes, bool atLeastOne)
    {
        var wish = new Wish(from, bound, maxBytes, atLeastOne);
        var segment = from < bound ? store.SegmentOf(from) : null;
        while (segment is not null && segment.BaseOffset < bound)
        {
            var hold = new SegmentHold(store.Cache, segment);
            var status = segment.IsLoaded ? IoStatus.Ok : await loader.Load(segment);
            var found = status == IoStatus.Ok ? await ReadIn(segment, wish) : Finding.Failed(status);
            if (found.Kind == FindingKind.Bytes)
            {
                if (await _check.Run(segment, found.Start, found.End, from) is { } damage)
                {
                    hold.Release();
                    return Damaged(segment, damage);
                }
                await Remember(segment, found.End);
                return new LogSlice(IoStatus.Ok, Range(segment, found), UpperBound(segment, found.End), hold)
                {
                    IsCut = found.IsCut,
                    IsInOlderSegment = segment.EndOffset < bound,
                };
            }
            hold.Release();
            if (found.Kind == FindingKind.Damaged)
            {
                return Damaged(
                    segment, $"there is no batch at {found.Start} of {_check.Describe(segment)} that can be");
            }
            if (found.Kind != FindingKind.NoBatch)
            {
                return found.Status == IoStatus.Failed && segment.Damage is { } known
                    ? Damaged(segment, known)
                    : new LogSlice(found.Status, default, default, null)
                    {
                        IsCut = found.IsCut,
                        IsInOlderSegment = segment.EndOffset < bound,
                    };
            }
            // Compaction has left nothing from here to the segment's end.
            segment = store.SegmentOf(segment.EndOffset);
        }
        return LogSlice.Nothing;
    }

    /// <summary>Whoever asks gets an error each time; people are told once.</summary>
    private LogSlice Damaged(Segment segment, string damage)
    {
        segment.Damage ??= damage;
        if (!segment.IsDamageTold && shard.Trace.IsListening)
        {
            shard.Trace.Emit(new LogDamageFound(log.Partition, segment.Damage));
        }
        segment.IsDamageTold = true;
        return new LogSlice(IoStatus.Failed, default, default, null) { Damage = damage };
    }

    private async EngineTask<Finding> ReadIn(Segment segment, Wish wish)
    {
        // What is written now is read; what comes during a read of headers waits for the next fetch.
        var written = segment.SizeBytes;
        var exact = segment.PositionOf(wish.From);
        var near = exact >= 0
            ? new OffsetPosition(segment.BaseOffset, exact)
            : segment.Indexes!.Offsets.FloorByOffset(wish.From);
        var mayCut = exact >= 0 && exact < written && wish.Bound >= segment.EndOffset;
        var found = mayCut && TryCut(segment, exact, written, wish.MaxBytes, out var end)
            ? await CutAt(segment, exact, end, written)
            : await Walk(segment, near, isEntry: exact < 0 && near.Position > 0, written, wish);
        if (found.Kind != FindingKind.IndexWrong)
        {
            return found;
        }
        var status = await loader.Rebuild(segment);
        return status == IoStatus.Ok
            ? await Walk(segment, new OffsetPosition(segment.BaseOffset, 0), isEntry: false, written, wish)
            : Finding.Failed(status);
    }

    /// <summary>An index entry has cut the slice: it is wrong if no batch begins there.</summary>
    private async EngineTask<Finding> CutAt(Segment segment, int start, int end, int written)
    {
        var (status, isBatch) = await Prove(segment, end, written);
        return status != IoStatus.Ok ? Finding.Failed(status)
            : isBatch ? Finding.Of(start, end) with { IsCut = end < written }
            : Finding.IndexWrong;
    }

    private async EngineTask<Finding> Walk(
        Segment segment, OffsetPosition near, bool isEntry, int written, Wish wish)
    {
        var walker = new BatchWalker(shard, store.Disk, segment.File!, near.Position);
        var start = -1;
        var end = near.Position;
        var previousEnd = segment.BaseOffset;
        var found = Finding.NoBatch;
        var isCut = false;
        var isAtEntry = false;
        while (walker.Position < written)
        {
            var peeked = await walker.Peek(written);
            if (walker.Position == near.Position && isEntry && peeked?.EndOffset != near.Offset + 1)
            {
                found = Finding.IndexWrong;
                break;
            }
            if (peeked is not { } batch)
            {
                found = Finding.Failed(walker.Status);
                break;
            }
            if (!segment.CanHold(batch, previousEnd))
            {
                found = Finding.Damaged(walker.Position);
                break;
            }
            previousEnd = batch.EndOffset;
            if (batch.EndOffset > wish.From)
            {
                found = Finding.Nothing;
                start = start < 0 ? walker.Position : start;
                var size = walker.Position + batch.SizeBytes - start;
                var fits = size <= wish.MaxBytes || (wish.AtLeastOne && start == walker.Position);
                if (batch.BaseOffset >= wish.Bound || !fits)
                {
                    isCut = batch.BaseOffset < wish.Bound;
                    break;
                }
                end = walker.Position + batch.SizeBytes;
                if (end - start >= ExactCutBytes
                    && TryCut(segment, start, written, wish.MaxBytes, out var far)
                    && far > end
                    && wish.Bound >= segment.EndOffset)
                {
                    (end, isAtEntry) = (far, true);
                    break;
                }
            }
            walker.Advance(batch);
        }
        walker.Release();
        if (found.Status != IoStatus.Ok || start < 0 || end <= start)
        {
            return found with { IsCut = isCut };
        }
        return isAtEntry
            ? await CutAt(segment, start, end, written)
            : Finding.Of(start, end) with { IsCut = isCut };
    }

    /// <summary>Ends the slice without reading, where the limit leaves room for coarse cuts.</summary>
    private static bool TryCut(Segment segment, int start, int written, int maxBytes, out int end)
    {
        end = written;
        if (written - start <= maxBytes)
        {
            return true;
        }
        end = segment.Indexes!.Offsets.FloorByPosition(start + maxBytes).Position;
        return maxBytes >= ExactCutBytes && end > start;
    }

    /// <summary>
    /// Whether a batch begins where an index entry has cut a slice. Not asked of a segment that is known to
    /// be damaged: no new index would be better.
    /// </summary>
    private async EngineTask<(IoStatus Status, bool IsBatch)> Prove(Segment segment, int end, int written)
    {
        if (end == written || segment.Knows(end) || segment.Damage is not null)
        {
            return (IoStatus.Ok, true);
        }
        var entry = segment.Indexes!.Offsets.FloorByPosition(end);
        var ends = segment.ReadEnds;
        var (status, next) = await Peek(segment, end);
        if (next is not { } batch || batch.EndOffset != entry.Offset + 1)
        {
            return (status, false);
        }
        ends.Add(batch.BaseOffset, end);
        return (status, true);
    }

    /// <summary>A reader that goes on behind the slice finds its batch without the index.</summary>
    private async EngineTask Remember(Segment segment, int end)
    {
        if (end == segment.SizeBytes || segment.Knows(end))
        {
            return;
        }
        var ends = segment.ReadEnds;
        if (await Peek(segment, end) is { Batch: { } next })
        {
            ends.Add(next.BaseOffset, end);
        }
    }

    private async EngineTask<(IoStatus Status, StoredBatch? Batch)> Peek(Segment segment, int position)
    {
        var walker = new BatchWalker(shard, store.Disk, segment.File!, position, StoredBatch.HeaderBytes);
        var batch = await walker.Peek(segment.SizeBytes);
        var status = walker.HasRead ? IoStatus.Ok : walker.Status;    // what can be no batch is read, too
        walker.Release();
        return (status, batch);
    }

    private static FileRange Range(Segment segment, in Finding found) =>
        new(segment.File!, found.Start, found.End - found.Start);

    private static Offset UpperBound(Segment segment, int end) =>
        segment.Indexes!.Offsets.NextFrom(end) is { } next
            ? Offset.Min(next.Offset + 1, segment.EndOffset)
            : segment.EndOffset;

    private readonly record struct Wish(Offset From, Offset Bound, int MaxBytes, bool AtLeastOne);

    private enum FindingKind
    {
        /// <summary>Whole batches.</summary>
        Bytes,

        /// <summary>A batch is there but may not be told, or none can be read.</summary>
        Nothing,

        /// <summary>The segment has no batch from the wanted offset on.</summary>
        NoBatch,

        /// <summary>No batch is where the index says.</summary>
        IndexWrong,

        /// <summary>No batch that can follow the one before is at Start.</summary>
        Damaged,
    }

    private readonly record struct Finding(FindingKind Kind, IoStatus Status, int Start, int End)
    {
        /// <summary>See <see cref="LogSlice.IsCut"/>.</summary>
        public bool IsCut { get; init; }

        public static Finding Nothing => new(FindingKind.Nothing, IoStatus.Ok, 0, 0);

        public static Finding NoBatch => new(FindingKind.NoBatch, IoStatus.Ok, 0, 0);

        public static Finding IndexWrong => new(FindingKind.IndexWrong, IoStatus.Ok, 0, 0);

        public static Finding Of(int start, int end) => new(FindingKind.Bytes, IoStatus.Ok, start, end);

        public static Finding Damaged(int position) =>
            new(FindingKind.Damaged, IoStatus.Ok, position, position);

        public static Finding Failed(IoStatus status) => new(FindingKind.Nothing, status, 0, 0);
    }
}

/// <summary>
/// Whole batches in one segment's file, ready to be sent; empty when there is nothing to read. The file stays
/// open until <see cref="Release"/>: at the latest a connection has taken the range over by then.
/// </summary>
/// <param name="Status">Ok, or why the file could not be read.</param>
/// <param name="Range">The bytes; a Count of 0 is nothing.</param>
/// <param name="UpperBound">All records in it have offsets below; it may be more than their end.</param>
/// <param name="Hold">Keeps the file open; null for an empty slice.</param>
public readonly record struct LogSlice(IoStatus Status, FileRange Range, Offset UpperBound, SegmentHold? Hold)
{
    /// <summary>
    /// Why the batches that were asked for cannot be served, for people; null when the disk has kept them.
    /// </summary>
    public string? Damage { get; init; }

    /// <summary>A batch below the reader's bound follows in the segment, but did not fit.</summary>
    public bool IsCut { get; init; }

    /// <summary>
    /// A later segment has records below the reader's bound. A read ends with its segment, so waiting brings
    /// no more records.
    /// </summary>
    public bool IsInOlderSegment { get; init; }

    public static LogSlice Nothing => default;

    public int SizeBytes => Range.Count;

    /// <summary>The bytes are with the connection, or of no use any more. Once.</summary>
    public void Release() => Hold?.Release();
}
