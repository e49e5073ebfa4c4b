using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Applies the rules of tiered storage to the local segments of a leader's log.</summary>
internal sealed class LocalTier(IShard shard, PartitionLog log)
{
    private readonly SegmentTimes _times = new(shard, log.Store, log.Loader);

    /// <summary>Tells whether a replica's disk is full. The local limits then keep nothing.</summary>
    public Func<bool> LacksRoom { get; init; } = static () => false;

    /// <summary>Returns the closed segment that has the offset or follows it, or null.</summary>
    public Segment? ClosedAt(Offset offset)
    {
        var segment = log.Store.SegmentOf(offset);
        return segment is not null && !log.Store.IsActive(segment) ? segment : null;
    }

    /// <summary>
    /// Returns the end of the closed segment at the offset if its upload is due, and otherwise the offset.
    /// An unreadable segment is due, so that its upload reports the damage.
    /// </summary>
    public async EngineTask<Offset> DueEnd(Offset from, UploadLag lag)
    {
        if (!log.IsUsable || ClosedAt(from) is not { } segment)
        {
            return from;
        }
        var isDated = await _times.Load(segment) == IoStatus.Ok;
        var datedMs = segment.MaxTimestampMs >= 0 ? segment.MaxTimestampMs.Value : segment.ModifiedMs;
        var laterBytes = log.Store.Segments.Where(it => it.BaseOffset > segment.BaseOffset)
            .Sum(static it => (long)it.SizeBytes);
        if (isDated && segment.SizeBytes > 0 && !lag.IsOver(shard.WallMs - datedMs, laterBytes))
        {
            shard.Trace.Mark("tier-upload-delayed");
            return from;
        }
        return segment.EndOffset;
    }

    /// <summary>
    /// Describes the segments. Those above <paramref name="uploadedEnd"/> get their timestamps, up to the
    /// first that retention.ms keeps.
    /// </summary>
    public async EngineTask<List<SegmentFacts>> Describe(Offset uploadedEnd, long retentionMs)
    {
        var segment = retentionMs >= 0 ? log.Store.SegmentOf(uploadedEnd) : null;
        while (segment is not null && await _times.Load(segment) == IoStatus.Ok
            && shard.WallMs - segment.MaxTimestampMs > retentionMs)
        {
            segment = log.Store.SegmentOf(segment.EndOffset);
        }
        return _times.Known();
    }

    /// <summary>Deletes the segments below the offset that local retention does not keep.</summary>
    public EngineTask<int> DeleteUploaded(Offset uploadedEnd) =>
        new LogRetention(shard, log) { IsLocal = true, LacksRoom = LacksRoom }.Run(uploadedEnd, shard.WallMs);

    /// <summary>
    /// Closes the active segment if local retention would delete it. Otherwise the last records of an idle
    /// partition would never be uploaded.
    /// </summary>
    /// <param name="isIdle">Then a segment that exceeds local.retention.bytes is closed too.</param>
    public async EngineTask RollIfExpired(bool isIdle)
    {
        await log.SegmentLock.Take();
        if (log.IsUsable && log.Store.HasActive)
        {
            var rule = RetentionRule.Of(log, log.Settings, log.WrittenEnd, shard.WallMs, isLocal: true);
            var segments = _times.Known(isLocalTier: true);
            var active = segments[^1];
            var bytesMax = LacksRoom() ? 0 : isIdle ? rule.RetentionBytes : RetentionRule.Unlimited;
            if (Retention.Decide([active], rule).RollsActive || Retention.NeedsRoll(segments, rule)
                || (bytesMax >= 0 && active.SizeBytes > bytesMax))
            {
                await log.Roll();
            }
        }
        log.SegmentLock.End();
    }
}
