using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Opens segment files and loads their indexes on demand. Rebuilds missing or invalid indexes from the
/// segment.
/// </summary>
internal sealed class SegmentLoader(IShard shard, LogStore store, PartitionLog log)
{
    private readonly SegmentFiles _files = new(store);

    /// <summary>Loads a segment that the caller has pinned. Concurrent calls share one load.</summary>
    public async EngineTask<IoStatus> Load(Segment segment)
    {
        Invariant.Assert(segment.PinCount > 0);
        return segment.IsLoaded ? IoStatus.Ok : await Once(segment, Open);
    }

    /// <summary>
    /// Loads a segment and verifies its transaction index, before compaction or after a doubt. The first
    /// verification scans the whole segment.
    /// </summary>
    public async EngineTask<IoStatus> LoadProven(Segment segment)
    {
        var status = await Load(segment);
        return status == IoStatus.Ok && !segment.IsAbortedProven ? await Once(segment, Prove) : status;
    }

    /// <summary>Sets the largest timestamp of a pinned segment, if possible without loading it.</summary>
    public async EngineTask<IoStatus> LoadMaxTimestamp(Segment segment)
    {
        var latestMs = segment.MaxTimestampMs ?? await MaxTimestampCheck.Read(shard, store, segment);
        segment.MaxTimestampMs ??= latestMs;
        return latestMs is null ? await Load(segment) : IoStatus.Ok;
    }

    /// <summary>Rebuilds the indexes and their files after a reader has found a wrong entry.</summary>
    public EngineTask<IoStatus> Rebuild(Segment segment) =>
        Once(segment, loaded => Remake(loaded, loaded.File!));

    /// <summary>
    /// Returns the last index entry at or below an offset of an open segment, or the segment's start. If the
    /// entry does not match its batch, rebuilds the indexes and returns the start.
    /// </summary>
    public async EngineTask<(IoStatus Status, OffsetPosition Entry)> Near(Segment segment, Offset offset)
    {
        var entry = segment.Indexes!.Offsets.FloorByOffset(offset);
        var beginning = new OffsetPosition(segment.BaseOffset, 0);
        if (entry.Position == 0)
        {
            return (IoStatus.Ok, beginning);
        }
        var walker = new BatchWalker(shard, store.Disk, segment.File!, entry.Position);
        var batch = entry.Position < segment.SizeBytes ? await walker.Peek(segment.SizeBytes) : null;
        walker.Release();
        return batch?.EndOffset == entry.Offset + 1
            ? (IoStatus.Ok, entry)
            : (await Rebuild(segment), beginning);
    }

    /// <summary>Runs the step, or shares the result of a step already running for this segment.</summary>
    private async EngineTask<IoStatus> Once(Segment segment, Func<Segment, EngineTask<IoStatus>> step)
    {
        var done = new EngineOp<IoStatus>(shard);
        segment.Loading.Add(done);
        if (segment.Loading.Count > 1)
        {
            return await done;
        }
        var status = await step(segment);
        foreach (var waiting in segment.Loading)
        {
            waiting.Complete(status);
        }
        segment.Loading.Clear();
        return status;
    }

    private async EngineTask<IoStatus> Remake(Segment segment, IFile file)
    {
        shard.Trace.Mark("index-rebuilt");
        var status = await NewRebuild().Run(segment, file);
        await SaveIfEnded(segment, status);
        return status;
    }

    private async EngineTask<IoStatus> Prove(Segment segment)
    {
        var stored = segment.Aborted;
        var status = await NewRebuild().Prove(segment, isExact: !store.MayHaveGap(segment.EndOffset));
        if (segment.Aborted != stored)
        {
            shard.Trace.Mark("aborted-index-corrected");
            await SaveIfEnded(segment, status);
        }
        return status;
    }

    private IndexRebuild NewRebuild() => new(shard, store, store.Settings.IndexIntervalBytes);

    /// <summary>Does not wait for a taken lock, because its holder may be waiting for this segment.</summary>
    private async EngineTask SaveIfEnded(Segment segment, IoStatus status)
    {
        if (status != IoStatus.Ok)
        {
            return;
        }
        if (log.SegmentLock.IsTaken)
        {
            _ = Save(segment);
        }
        else
        {
            await Save(segment);
        }
    }

    /// <summary>Holds the segment lock, so that no file of a deleted or replaced segment appears.</summary>
    private async EngineTask Save(Segment segment)
    {
        var pin = new SegmentPin(store.Cache, segment);
        await log.SegmentLock.Take();
        if (log.IsUsable && !segment.IsRetired && segment != store.Active)
        {
            // Errors are ignored, because indexes can be rebuilt and the next log write detects a bad disk.
            // Sync so that a power failure cannot leave a partial index that looks complete. LogWriter saves
            // the indexes of the active segment.
            await _files.Save(segment, isSynced: true);
            await store.Disk.SyncDirectory(store.Directory);
        }
        log.SegmentLock.End();
        pin.Release();
    }

    private async EngineTask<IoStatus> Open(Segment segment)
    {
        var path = store.PathOf(LogFileNames.Segment(segment.BaseOffset));
        var opened = await store.Disk.Open(path, OpenMode.Existing);
        if (opened.File is not { } file)
        {
            return opened.Status;
        }
        var indexes = await _files.Read(segment, store.Settings.IndexIntervalBytes);
        var aborted = await _files.ReadAborted(segment);
        if (indexes is not null
            && aborted is not null
            && await MaxTimestampCheck.IsRight(shard, store.Disk, file, indexes, segment.SizeBytes))
        {
            segment.Load(file, indexes, aborted);
            segment.Saved = SavedIndexes.Of(indexes, aborted);
            return IoStatus.Ok;
        }
        var status = await Remake(segment, file);
        if (status != IoStatus.Ok)
        {
            store.Disk.Close(file);
        }
        return status;
    }
}
