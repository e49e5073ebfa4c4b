using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Truncates a log so that no crash can bring the removed records back (KAFKA-10101). First lowers the
/// recovery point. Then deletes segments, newest first and each durably before the next. Finally truncates
/// and syncs the last remaining segment. Nothing may be appended during a truncation.
/// </summary>
internal sealed class LogTruncation(IShard shard, PartitionLog log, LogWriter writer)
{
    private readonly LogStore _store = log.Store;
    private readonly SegmentFiles _files = new(log.Store);

    public async EngineTask<IoStatus> To(Offset target)
    {
        Invariant.Assert(target >= Offset.Zero);
        log.Compaction.IsTruncating = true;
        await log.Compaction.End();
        await log.SegmentLock.Take();
        await writer.Settle();
        TraceStart(target);
        var status = log.IsUsable ? await Truncate(target) : IoStatus.Failed;
        return await End(status);
    }

    public async EngineTask<IoStatus> Fully(Offset start, ProducerStates producers)
    {
        log.Compaction.IsTruncating = true;
        await log.Compaction.End();
        await log.SegmentLock.Take();
        await writer.Settle();
        TraceStart(Offset.Zero);    // all records are removed, whatever the new start offset is
        var status = log.IsUsable ? await Empty(start, producers) : IoStatus.Failed;
        return await End(status);
    }

    private void TraceStart(Offset target)
    {
        if (shard.Trace.IsListening)
        {
            shard.Trace.Emit(new LogTruncating(log.Partition, target));
        }
    }

    private async EngineTask<IoStatus> End(IoStatus status)
    {
        if (status == IoStatus.Ok)
        {
            status = await LowerSavedStart();
        }
        if (status != IoStatus.Ok && log.IsUsable)
        {
            log.OnFailure(status);
        }
        log.Compaction.IsTruncating = false;
        log.SegmentLock.End();
        return status;
    }

    /// <summary>A failed read takes only this log offline, because the others are sound.</summary>
    private IoStatus AfterRead(IoStatus status)
    {
        if (status != IoStatus.Ok && log.IsUsable)
        {
            log.LogDir.FailLog(
                log, $"{_store.Directory} in {_store.Disk.Name} has damaged or unreadable records");
        }
        return status;
    }

    /// <summary>
    /// Lowers the checkpointed log start offset if the log was truncated below it. Otherwise new records at
    /// those offsets would count as deleted. After a crash before this step, the offset is corrected when the
    /// log is opened.
    /// </summary>
    private async EngineTask<IoStatus> LowerSavedStart()
    {
        var kept = log.LogDir.LogStarts;
        return !kept.MayBeAbove(log.Partition, log.StartOffset)
            || await kept.Save(log.Partition, log.StartOffset)
            ? IoStatus.Ok
            : IoStatus.Failed;
    }

    private async EngineTask<IoStatus> Truncate(Offset target)
    {
        if (target >= log.EndOffset)
        {
            return await DropEpochAtEnd();
        }
        if (target <= _store.Segments[0].BaseOffset)
        {
            return await EmptyBelow(target);
        }
        var index = _store.IndexOf(target);
        if (index > 0 && _store.Segments[index].BaseOffset >= target)
        {
            index--;    // the target is in an offset gap or at a segment's base offset
        }
        var segment = _store.Segments[index];
        // The segment's index files will be deleted, so recovery must scan it from its start.
        var status = await LowerRecoveryPoint(segment.BaseOffset);
        var hold = new SegmentPin(_store.Cache, segment);
        if (status == IoStatus.Ok)
        {
            status = AfterRead(await log.Loader.Load(segment));
        }
        if (status == IoStatus.Ok)
        {
            status = await RemoveFrom(index + 1);
        }
        if (status == IoStatus.Ok)
        {
            status = await TruncateSegment(segment, target);
        }
        hold.Release();
        return status == IoStatus.Ok ? await RebuildState(segment) : status;
    }

    /// <summary>
    /// Removes a leader epoch that starts at the log end, in which this replica was leader but appended
    /// nothing. Otherwise the follower could not append fetched records of an older epoch, because epochs in
    /// a log must not decrease.
    /// </summary>
    private async EngineTask<IoStatus> DropEpochAtEnd()
    {
        var count = log.Epochs.Starts.Count;
        log.Epochs.TruncateFromEnd(log.EndOffset);
        return log.Epochs.Starts.Count < count ? await log.SaveEpochs() : IoStatus.Ok;
    }

    /// <summary>
    /// Lowers the recovery point and also the cleaner checkpoint, because the records that replace the
    /// truncated ones have not been compacted (KAFKA-1819).
    /// </summary>
    private async EngineTask<IoStatus> LowerRecoveryPoint(Offset target)
    {
        log.LowerRecoveryPoint(target);

        // The log's owner has lowered its kept end. A power cut must not bring back the higher one.
        if (await log.LogDir.Syncs.NextRound() != IoStatus.Ok)
        {
            return IoStatus.Failed;
        }
        var cleaned = log.LogDir.CleanerOffsets;
        if (cleaned.MayBeAbove(log.Partition, target) && !await cleaned.SaveAtMost(log.Partition, target))
        {
            return IoStatus.Failed;
        }
        var points = log.LogDir.RecoveryPoints;
        if (!points.MayBeAbove(log.Partition, target))
        {
            return IoStatus.Ok;
        }
        return await points.SaveAtMost(log.Partition, target) ? IoStatus.Ok : IoStatus.Failed;
    }

    /// <summary>Deletes the segments from <paramref name="index"/> on, newest first.</summary>
    private async EngineTask<IoStatus> RemoveFrom(int index)
    {
        for (var last = _store.Segments.Count - 1; last >= index; last--)
        {
            var baseOffset = _store.Active.BaseOffset;
            _store.RemoveRange(last, 1);
            var path = _store.PathOf(LogFileNames.Segment(baseOffset));
            var status = await log.LogDir.Deletions.Delete(path, log.Settings.FileDeleteDelayMs);
            if (status == IoStatus.Ok)
            {
                status = await _files.Delete(baseOffset);
            }
            if (status != IoStatus.Ok)
            {
                return status;
            }
        }
        return IoStatus.Ok;
    }

    private async EngineTask<IoStatus> TruncateSegment(Segment segment, Offset target)
    {
        // Rebuild the tail of the indexes, starting at the last index entry below the target.
        var (found, entry) = await log.Loader.Near(segment, target - 1);
        if (found != IoStatus.Ok)
        {
            return AfterRead(found);
        }
        var size = segment.SizeBytes;
        segment.Indexes!.TruncateTo(entry.Position == 0 ? segment.BaseOffset : entry.Offset + 1);
        segment.Truncate(segment.BaseOffset, entry.Position);
        var walker = new BatchWalker(shard, _store.Disk, segment.File!, entry.Position);
        while (walker.Position < size
            && segment.EndOffset < target
            && await walker.Peek(size) is { } batch)
        {
            var isAtEntry = walker.Position == entry.Position && entry.Position > 0;
            var isAfterGap = batch.BaseOffset > segment.EndOffset && !isAtEntry;
            if (batch.BaseOffset < segment.EndOffset || batch.EndOffset <= batch.BaseOffset
                || (isAfterGap && !_store.MayHaveGap(batch.BaseOffset)))
            {
                walker.Release();
                return AfterRead(IoStatus.Failed);    // the file was damaged after it had been written
            }
            if (batch.EndOffset > target)
            {
                break;
            }
            segment.OnWritten(batch.Span);
            walker.Advance(batch);
        }
        walker.Release();
        if (walker.Status != IoStatus.Ok)
        {
            return AfterRead(walker.Status);
        }
        segment.Aborted!.TruncateTo(segment.EndOffset);
        segment.Saved = default;
        var status = await _files.Delete(segment.BaseOffset);
        if (status == IoStatus.Ok)
        {
            status = await _store.Snapshots.DeleteAbove(segment.EndOffset);
        }
        if (status != IoStatus.Ok)
        {
            return status;
        }
        var done = await _store.Disk.SyncDirectory(_store.Directory);
        if (done.IsOk)
        {
            done = await _store.Disk.Truncate(segment.File!, segment.SizeBytes);
        }
        if (done.IsOk)
        {
            done = await _store.Disk.Sync(segment.File!);
        }
        return done.Status;
    }

    private async EngineTask<IoStatus> RebuildState(Segment segment)
    {
        var end = segment.EndOffset;
        log.Epochs.TruncateFromEnd(end);
        var status = await log.SaveEpochs();
        var replay = new ProducerReplay(shard, _store);
        if (status == IoStatus.Ok)
        {
            status = AfterRead(await replay.Run(end));
        }
        if (status != IoStatus.Ok)
        {
            return status;
        }
        var (_, firstMs) = await BatchWalker.FirstTimestamp(
            shard, _store.Disk, segment.File!, segment.SizeBytes);
        log.OnTruncated(Offset.Min(log.StartOffset, end), end, replay.States, firstMs);
        return IoStatus.Ok;
    }

    /// <summary>
    /// Deletes all segments. The state of producers whose records were deleted earlier is restored from the
    /// snapshot at the first segment's base offset.
    /// </summary>
    private async EngineTask<IoStatus> EmptyBelow(Offset target)
    {
        var known = await _store.Snapshots.NewestUpTo(target);
        return await Empty(target, known?.States.Below(target, shard.Now) ?? new ProducerStates());
    }

    private async EngineTask<IoStatus> Empty(Offset start, ProducerStates producers)
    {
        log.KeptStart?.Allow(new Offset(long.MaxValue));
        var status = await LowerRecoveryPoint(Offset.Zero);
        if (status == IoStatus.Ok)
        {
            status = await RemoveFrom(0);
        }
        if (status == IoStatus.Ok)
        {
            status = await _store.Snapshots.DeleteAbove(Offset.None);
        }
        if (status == IoStatus.Ok && producers.Count > 0)
        {
            status = await _store.Snapshots.Write(start, ProducerSnapshot.Format(producers));
        }
        if (status == IoStatus.Ok)
        {
            status = await writer.BeginSegment(start, log.Settings);
        }
        if (status != IoStatus.Ok)
        {
            return status;
        }
        log.Epochs.TruncateFromEnd(Offset.Zero);
        status = await log.SaveEpochs();
        if (status == IoStatus.Ok)
        {
            log.OnTruncated(start, start, producers, -1);
            LogOpener.AcceptStart(log);
        }
        return status;
    }
}
