using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>
/// Returns another replica's committed batches from an offset on, or null if that fails or the offset is not
/// committed there. It returns no bytes if compaction has left no such batch.
/// </summary>
internal delegate EngineTask<ReadOnlyMemory<byte>?> BatchSource(Offset from);

/// <summary>Overwrites the damaged batches of a segment with those of another replica.</summary>
/// <remarks>
/// Replicas store a batch with the same bytes, so a good copy fills the hole exactly:
/// <code>
///   own     | 10-19 | ?????????????? | 40-49 |
///   copy            | 20-29 | 30-39  | 40-49 |
/// </code>
/// A copy is taken only if its batches have valid checksums and the leader epochs of this log, and if it ends
/// at the byte and at the offset of a sound batch. Nothing else moves, so the indexes stay valid, and a crash
/// leaves at most the old damage. A copy that was compacted differently does not fit.
/// </remarks>
internal sealed class SegmentRepair(IShard shard, PartitionLog log, Segment segment)
{
    private readonly LogStore _store = log.Store;
    private readonly SliceCheck _check = new(shard, log.Store, log.Epochs);
    private long _writtenBytes;
    private Segment.CheckedRanges? _life;    // a truncation replaces this object

    private bool IsUnchanged => log.IsUsable && !segment.IsRetired && segment.Checked == _life;

    /// <summary>
    /// True if the run has failed although another replica has the records: its batches do not fit, or the
    /// file is gone or does not keep them.
    /// </summary>
    public bool NeedsNewFiles { get; private set; }

    /// <summary>Returns false if damage remains.</summary>
    public async EngineTask<bool> Run(IReadOnlyList<BatchSource> sources)
    {
        var pin = new SegmentPin(_store.Cache, segment);
        var status = await log.Loader.Load(segment);
        _life = segment.Checked;
        var isGone = status == IoStatus.NotFound || segment.IsMissing
            || (segment is { SizeBytes: 0, Damage: not null } && segment.BaseOffset < segment.EndOffset);
        var isRepaired = !isGone && (status == IoStatus.Ok
            ? await RepairAll(segment.File!, sources)
            : segment.IsBeyondRebuild && await RepairUnloaded(sources));
        NeedsNewFiles = !isRepaired && IsUnchanged && (NeedsNewFiles || isGone);
        if (isRepaired)
        {
            (segment.Damage, segment.UnreadableAt, segment.IsDamageReported) = (null, null, false);
        }
        if (_writtenBytes > 0)
        {
            var words = $"{_writtenBytes} damaged bytes of {_check.Describe(segment)} are replaced with "
                + "those of another replica";
            log.LogDir.Repairs.Add(RepairKinds.Batches, words, log.Partition);
        }
        if (isRepaired && segment.IsBeyondRebuild)
        {
            segment.IsBeyondRebuild = false;
            await (segment.IsLoaded ? log.Loader.Rebuild(segment) : log.Loader.Load(segment));
        }
        pin.Release();
        return isRepaired;
    }

    /// <summary>The damage keeps the indexes from being rebuilt, but the repair needs none.</summary>
    private async EngineTask<bool> RepairUnloaded(IReadOnlyList<BatchSource> sources)
    {
        var path = _store.PathOf(LogFileNames.Segment(segment.BaseOffset));
        if ((await log.Disk.Open(path, OpenMode.Existing)).File is not { } file)
        {
            return false;
        }
        var isRepaired = await RepairAll(file, sources);
        log.Disk.Close(file);
        return isRepaired;
    }

    private async EngineTask<bool> RepairAll(IFile file, IReadOnlyList<BatchSource> sources)
    {
        var start = new OffsetPosition(segment.BaseOffset, 0);
        var repairedEnd = 0;
        segment.Checked.Forget();
        while (IsUnchanged && segment.SizeBytes > 0
            && await _check.Run(segment, file, start.Position, segment.SizeBytes, start.Offset) is { } damage)
        {
            byte[]? copy = null;
            for (var i = 0; i < sources.Count && copy is null; i++)
            {
                copy = await FittingCopy(file, damage, sources[i]);
            }

            // Damage in the bytes just written is the disk's, and no copy helps.
            var hasReturned = damage.Start.Position + copy?.Length <= repairedEnd;
            NeedsNewFiles = copy is null ? NeedsNewFiles : hasReturned;
            if (copy is null || hasReturned || !await Write(file, damage.Start.Position, copy))
            {
                return false;
            }
            (start, repairedEnd) = (damage.Start, damage.Start.Position + copy.Length);
        }
        return IsUnchanged;
    }

    private async EngineTask<byte[]?> FittingCopy(IFile file, SliceDamage damage, BatchSource source)
    {
        var (next, position) = damage.Start;
        List<byte> copy = [];
        Offset? afterGap = null;    // the copy fits if the source has nothing else below this offset
        for (var rest = ReadOnlyMemory<byte>.Empty; copy.Count < shard.Memory.WholeBatchBytes;)
        {
            var read = SizeOfFirst(rest) > 0 ? rest : await source(Offset.Max(next, log.StartOffset));

            // The source has had no batch that fits, and it has no further one for this segment.
            if (read is { IsEmpty: true } || (read is null && next >= segment.EndOffset))
            {
                break;
            }
            rest = read ?? default;
            var bytes = rest[..SizeOfFirst(rest)];
            if (!IsUnchanged || !BatchCheck.IsBatch(bytes.Span))
            {
                return null;
            }
            var batch = StoredBatch.Read(bytes.Span);
            if (batch.BaseOffset == afterGap
                || (batch.BaseOffset > afterGap && position == segment.SizeBytes))
            {
                return [.. copy];
            }
            if (!Belongs(batch, next) || bytes.Length > segment.SizeBytes - position)
            {
                break;
            }
            copy.AddRange(bytes.Span);
            (rest, next, position) = (rest[bytes.Length..], batch.EndOffset, position + bytes.Length);
            afterGap = position > damage.Position ? await SoundOffsetAt(file, position) : null;
            if (afterGap == next)
            {
                return [.. copy];
            }
        }
        NeedsNewFiles = true;
        return null;
    }

    private static int SizeOfFirst(ReadOnlyMemory<byte> batches) =>
        BatchFrame.Of(batches.Span) is { Framing: BatchFraming.Whole } frame ? (int)frame.SizeBytes : 0;

    /// <summary>Two batches with the same offset and leader epoch have the same records.</summary>
    private bool Belongs(StoredBatch batch, Offset next) => segment.CanHold(batch, next)
        && (batch.BaseOffset == next || _store.MayHaveGap(batch.BaseOffset))
        && log.Epochs.Starts.LastOrDefault(it => it.Start < batch.EndOffset).Epoch == batch.Epoch;

    /// <summary>
    /// Returns the offset at which the own log goes on there; null if no sound batch begins.
    /// </summary>
    private async EngineTask<Offset?> SoundOffsetAt(IFile file, int position)
    {
        if (position == segment.SizeBytes)
        {
            return segment.EndOffset;
        }
        var walker = new BatchWalker(shard, log.Disk, file, position, shard.Knobs.SegmentWalkBytes);
        var batch = await walker.Peek(segment.SizeBytes);
        var isSound = batch is not null && BatchCheck.IsBatch((await walker.Bytes(batch.Value)).Span);
        walker.Release();
        return isSound ? batch!.Value.BaseOffset : null;
    }

    /// <summary>Ends the active segment first, because its syncs belong to the log's writer.</summary>
    private async EngineTask<bool> Write(IFile file, int position, byte[] copy)
    {
        await log.SegmentLock.Take();
        var isWritten = IsUnchanged && (!_store.IsActive(segment) || await log.Roll()) && IsUnchanged
            && await Overwrite(file, position, copy);
        log.SegmentLock.End();
        return isWritten;
    }

    private async EngineTask<bool> Overwrite(IFile file, int position, byte[] copy)
    {
        var name = LogFileNames.Segment(segment.BaseOffset);
        var aside = _store.PathOf($"{name}.{position}{LogFileNames.TornSuffix}");
        var keeping = new FileCopy(shard, log.Disk, log.LogDir, new ByteRateLimiter(0, shard.Now))
        {
            SkippedBytes = position,
            Use = SpaceUse.StateCompaction,
        };
        await keeping.Run(
            _store.PathOf(name), aside, position, position + copy.Length);    // may be unreadable
        var result = await log.Disk.Write(file, position, [copy]);
        result = result.IsOk ? await log.Disk.Sync(file) : result;
        if (!result.IsOk)
        {
            log.OnFailure(result.Status);
            return false;
        }
        file.SetModified(segment.ModifiedMs);    // retention counts from the last append
        await log.Disk.Delete(aside);
        _writtenBytes += copy.Length;
        shard.Trace.EmitIfListening(new LogRepaired(log.Partition, name, position, copy.Length));
        return true;
    }
}

/// <summary>Damaged bytes of a segment have been replaced with those of another replica.</summary>
internal readonly record struct LogRepaired(TopicPartition Partition, string File, int Position, int Bytes)
    : ITraceEvent
{
    public string Name => "log-repaired";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("file", File);
        fields.Add("position", Position);
        fields.Add("bytes", Bytes);
    }
}
