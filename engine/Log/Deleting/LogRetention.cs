using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Deletes the segments that <see cref="Retention"/> selects. Deletes the oldest first and makes each
/// deletion durable before the next, so that a crash never leaves a hole in the log.
/// </summary>
/// <remarks>
/// Truncation, retention, flushes and compaction's segment swaps take one asynchronous lock per log
/// (AsyncLock). Retention deletes the oldest segment first, and truncation the newest. Each deletion is
/// durable before the next, so a crash leaves a contiguous log. A fetch in progress keeps its segment file
/// open even if the segment is deleted (LogSlice).
/// </remarks>
internal sealed class LogRetention(IShard shard, PartitionLog log)
{
    private readonly LogStore _store = log.Store;
    private readonly SegmentTimes _times = new(shard, log.Store, log.Loader);
    private readonly SegmentFiles _files = new(log.Store);

    /// <summary>True to apply the local limits of a tiered log to its uploaded segments.</summary>
    public bool IsLocal { get; init; }

    /// <inheritdoc cref="LocalTier.LacksRoom"/>
    public Func<bool>? LacksRoom { get; init; }

    /// <summary>Settings that <see cref="Preview"/> uses in place of the log's own.</summary>
    public LogSettings? Assumed { get; init; }

    /// <summary>Returns the start offset that a run would leave; null for an offline log.</summary>
    public async EngineTask<Offset?> Preview(Offset highWatermark, long nowMs)
    {
        await log.SegmentLock.Take();
        Offset? start =
            log.IsUsable && _store.HasActive ? (await Decide(highWatermark, nowMs)).NewStart : null;
        log.SegmentLock.End();
        return start;
    }

    /// <summary>Returns the number of deleted segments. A disk failure takes the log offline.</summary>
    public async EngineTask<int> Run(Offset highWatermark, long nowMs)
    {
        Invariant.Assert(Assumed is null);
        await log.SegmentLock.Take();
        var count = log.IsUsable && _store.HasActive ? await Delete(highWatermark, nowMs) : 0;
        log.SegmentLock.End();
        return count;
    }

    private async EngineTask<int> Delete(Offset highWatermark, long nowMs)
    {
        var verdict = await Decide(highWatermark, nowMs);
        if (verdict.DeletableCount == 0 || !log.IsUsable)
        {
            if (log.IsUsable && _store.Segments.Count == 1
                && Retention.NeedsRoll(_times.Known(IsLocal), RuleOf(highWatermark, nowMs)))
            {
                shard.Trace.Mark("recent-writes-kept");
                await log.Roll();
            }
            return 0;
        }
        if (verdict.RollsActive)
        {
            // The roll writes pending batches to the old segment. Decide again, because they may be above the
            // high watermark.
            await log.Roll();
            verdict = await Decide(highWatermark, nowMs);
        }
        if (!log.IsUsable || verdict.DeletableCount >= _store.Segments.Count)
        {
            return 0;
        }
        log.AdvanceStart(verdict.NewStart);
        if (log.KeptStart is { } kept && verdict.DeletableCount > 0)
        {
            kept.Allow(_store.Segments[verdict.DeletableCount].BaseOffset);
            if (await log.LogDir.Syncs.NextRound() != IoStatus.Ok || !log.IsUsable)
            {
                return 0;
            }
        }
        return await DeleteOldest(verdict.DeletableCount);
    }

    private async EngineTask<int> DeleteOldest(int wantedCount)
    {
        var status = IoStatus.Ok;
        var (count, start) = (0, Offset.Zero);
        while (count < wantedCount && status == IoStatus.Ok)
        {
            status = await DeleteOldest();
            if (status == IoStatus.Ok)
            {
                (count, start) = (count + 1, _store.Segments[0].BaseOffset);
            }
        }
        if (count > 0 && shard.Trace.IsListening)
        {
            shard.Trace.Emit(new SegmentsDeleted(log.Partition, count, start));
        }
        if (status == IoStatus.Ok)
        {
            status = await _store.Snapshots.DeleteBelow(_store.Segments[0].BaseOffset);
        }
        if (status != IoStatus.Ok)
        {
            log.OnFailure(status);
        }
        return count;
    }

    /// <summary>Applies the retention rules, loading segment timestamps only as far as needed.</summary>
    private async EngineTask<RetentionVerdict> Decide(Offset highWatermark, long nowMs)
    {
        while (true)
        {
            var verdict = Retention.Decide(_times.Known(IsLocal), RuleOf(highWatermark, nowMs));
            var next = verdict.DeletableCount;
            if (next == _store.Segments.Count
                || _store.Segments[next].MaxTimestampMs is not null
                || await _times.Load(_store.Segments[next]) != IoStatus.Ok)
            {
                return verdict;
            }
        }
    }

    /// <summary>The replicas of a tiered log delete only below the start that their leader sets.</summary>
    private RetentionRule RuleOf(Offset highWatermark, long nowMs)
    {
        var settings = Assumed ?? log.Settings;
        var rule = RetentionRule.Of(log, settings, highWatermark, nowMs, IsLocal);
        rule = LacksRoom?.Invoke() == true ? rule with { RetentionBytes = 0 } : rule;
        return settings.IsTiered == IsLocal ? rule : rule with { DeletesByPolicy = false };
    }

    private async EngineTask<IoStatus> DeleteOldest()
    {
        var isMissing = _store.Segments[0].IsMissing;
        var baseOffset = _store.Segments[0].BaseOffset;
        _store.RemoveRange(0, 1);
        var path = _store.PathOf(LogFileNames.Segment(baseOffset));
        var status = await log.LogDir.Deletions.Delete(path, log.Settings.FileDeleteDelayMs);
        var isGone = status == IoStatus.Ok || (status == IoStatus.NotFound && isMissing);
        return isGone ? await _files.Delete(baseOffset) : status;
    }
}
