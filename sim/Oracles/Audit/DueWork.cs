using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>Lists the background work that the files and the settings of one node call for.</summary>
internal sealed class DueWork
{
    private readonly Dictionary<FileNode, Dictionary<string, Offset>> _checkpoints = [];
    private readonly Dictionary<AuditedReplica, (ConfiguredValues, LogSettings)> _agreed = [];
    private readonly List<(Instant Since, long KeysMax)> _maps = [];
    private long _backoffMsMax;    // a timer that is set keeps its interval

    public void OnConfigured(ConfiguredValues values, Instant now)
    {
        _backoffMsMax = long.Max(_backoffMsMax, values.BrokerNumber("log.cleaner.backoff.ms"));
        var keysMax = values.BrokerNumber("log.cleaner.dedupe.buffer.size") / OffsetMap.SlotBytes * 9 / 10;
        if (_maps.Count == 0 || _maps[^1].KeysMax != keysMax)
        {
            _maps.Add((now, keysMax));
        }
    }

    /// <summary>The most keys that the map of a compaction holds if it started after this time.</summary>
    public long KeysMaxSince(Instant then) =>
        long.Max(1, _maps.Skip(_maps.FindLastIndex(map => map.Since < then)).Max(static map => map.KeysMax));

    /// <summary>Whether a batch may have more keys than the cleaner's map holds.</summary>
    public bool MayOverflowMap(AuditedReplica replica) => replica.Batches().Exists(
        batch => batch.Header.RecordsCount > _maps.Min(static map => map.KeysMax));

    public IEnumerable<DueTask> Of(AuditedReplica replica, ConfiguredValues values, bool isBackedUp)
    {
        var (log, segments) = (replica.Log, replica.Segments());
        if (Ignored(replica, values) is { } setting)
        {
            yield return new("apply", setting, 0);
        }
        if (segments.Count == 0)
        {
            yield break;
        }
        var checkMs = values.BrokerNumber("log.retention.check.interval.ms");
        if (IsOldestExpired(replica, segments))
        {
            // A segment without timestamps gets its age at one check, and is deleted at a later one.
            yield return new("delete segment", segments[0].Base, 2 * long.Min(checkMs, int.MaxValue));
        }
        if (log.Producers.All.FirstOrDefault(state => state.CurrentTransactionStart is null
            && replica.Machine.Shard!.Now.MsSince(state.LastAppendAt) > log.Settings.ProducerExpirationMs)
            is { } idle)
        {
            yield return new("expire the producer that is idle since", idle.LastAppendAt, checkMs);
        }
        if (log.Settings.IsCompacted && log.Copy is null && !replica.IsUncleanable && !isBackedUp
            && bool.Parse(values.BrokerText("log.cleaner.enable")) && IsDirty(replica, segments))
        {
            var firstDirty = Offset.Max(replica.Partition.CompactedEnd, log.StartOffset);
            // Retention may delete the input of a compaction, which then waits for its next turn.
            yield return new("compact from offset and base", (firstDirty, segments[0].Base), _backoffMsMax);
        }
        if (segments[^1].File is var active && active.RecoverableLength < active.Length)
        {
            var withinMs = log.Settings.SyncBeforeAcknowledge ? 0 : log.Settings.FlushMs;
            var synced = (segments[^1].Base, active.RecoverableLength);
            yield return new("sync segment and byte", synced, withinMs);
        }
        foreach (var task in Checkpoints(replica, values).Concat(Deletions(replica, segments[0].Base))
            .Concat(EarlierCopies(replica)))
        {
            yield return task;
        }
    }

    private string? Ignored(AuditedReplica replica, ConfiguredValues values)
    {
        var pair = (values, replica.Log.Settings);
        var setting =
            _agreed.GetValueOrDefault(replica) == pair ? null : values.FirstIgnoredBy(replica.Partition);
        _agreed[replica] = setting is null ? pair : default;
        return setting;
    }

    private static bool IsOldestExpired(AuditedReplica replica, List<DiskSegment> segments)
    {
        var (oldest, settings) = (segments[0], replica.Log.Settings);
        var end = segments.Count > 1 ? segments[1].Base : oldest.End;
        var writtenMs = oldest.File.ModifiedMs + replica.WallMsSinceAtMost(replica.World.Now);
        var dateMs = oldest.MaxTimestampMs >= 0 && !settings.KeepsRecentWrites
            ? oldest.MaxTimestampMs
            : long.Max(oldest.MaxTimestampMs, writtenMs);
        var isOld = settings.RetentionMs >= 0 && replica.Machine.WallMs - dateMs > settings.RetentionMs;
        var isSurplus = settings.RetentionBytes >= 0
            && segments.Skip(1).Sum(static segment => segment.SizeBytes) >= settings.RetentionBytes;
        return oldest.SizeBytes > 0 && end <= replica.Partition.HighWatermark
            && ((segments.Count > 1 && end <= replica.Log.StartOffset)
                || (settings is { IsDeleted: true, IsTiered: false } && (isOld || isSurplus)));
    }

    private static bool IsDirty(AuditedReplica replica, List<DiskSegment> segments)
    {
        var (settings, nowMs) = (replica.Log.Settings, replica.Machine.WallMs);
        var firstDirty = Offset.Max(replica.Partition.CompactedEnd, replica.Log.StartOffset);
        var (allBytes, dirtyBytes, isLate) = (0L, 0L, false);
        foreach (var (segment, next) in segments.Zip(segments.Skip(1)))
        {
            var isDirty = next.Base > firstDirty;
            var isYoung = settings.MinCompactionLagMs > 0
                && (segment.MaxTimestampMs < 0
                    || nowMs - segment.MaxTimestampMs < settings.MinCompactionLagMs);
            if (next.Base > replica.Partition.LastStableOffset || (isDirty && isYoung))
            {
                break;
            }
            allBytes += segment.SizeBytes;
            dirtyBytes += isDirty ? segment.SizeBytes : 0;
            isLate |= isDirty && segment.FirstTimestampMs > 0
                && nowMs - segment.FirstTimestampMs > settings.MaxCompactionLagMs;
        }
        return dirtyBytes > 0 && (isLate || dirtyBytes * 1_000_000 >= allBytes * settings.MinDirtyPerMillion);
    }

    private IEnumerable<DueTask> Checkpoints(AuditedReplica replica, ConfiguredValues values)
    {
        (string File, Offset Offset, string Interval)[] checkpoints =
        [
            (RecoveryPoints.FileName, replica.Log.RecoveryPoint, "log.flush.offset.checkpoint.interval.ms"),
            (OffsetCheckpoint.HighWatermarkFile, replica.Partition.HighWatermark,
                "replica.high.watermark.checkpoint.interval.ms"),
        ];
        foreach (var (file, offset, interval) in checkpoints)
        {
            if (values.BrokerNumber(interval) is > 0 and var intervalMs
                && Saved(replica.Disk, file, replica.Log.Directory) is var saved && saved != offset)
            {
                yield return new("renew the entry", (file, saved), intervalMs);
            }
        }
    }

    /// <summary>Finds the remains of a move, a reassignment or a deleted topic of the same name.</summary>
    private IEnumerable<DueTask> EarlierCopies(AuditedReplica replica)
    {
        var (disks, name) = (replica.Machine.Disks, replica.Log.Directory);
        foreach (var disk in disks.Any(static disk => disk.HasRefused) ? [] : disks)
        {
            foreach (var copy in disk.Tree.Root.Live.Keys.Where(entry =>
                entry.EndsWith("-delete", StringComparison.Ordinal)
                && entry.StartsWith($"{name}.", StringComparison.Ordinal)))
            {
                var files = disk.Tree.FindDirectory(copy)!.Live.Count;
                yield return new("delete the directory", (copy, files), replica.Past.DeleteDelayMsMax);
            }
            if (disk != replica.Disk && Saved(disk, RecoveryPoints.FileName, name) is { Value: > 0 } point)
            {
                yield return new("forget the recovery point", (disk.Name, point), 0);
            }
        }
    }

    private Offset Saved(SimDisk disk, string name, string log)
    {
        if (disk.Tree.Root.Live.GetValueOrDefault(name) is not FileNode file)
        {
            return Offset.Zero;
        }
        if (!_checkpoints.TryGetValue(file, out var lines))
        {
            _checkpoints[file] = lines = CheckpointLines.Read(disk.Contents(name)!).ToDictionary();
        }
        return lines.GetValueOrDefault(log);
    }

    private static IEnumerable<DueTask> Deletions(AuditedReplica replica, Offset first)
    {
        var oldest = SegmentNames.Of(first)[..^SegmentNames.Suffix.Length];
        var delayMs = replica.Past.DeleteDelayMsMax;
        foreach (var (name, file) in replica.Disk.HasRefused ? [] : replica.Files)
        {
            var isDelayed = name.EndsWith(LogFileNames.DeletedSuffix, StringComparison.Ordinal);
            if (isDelayed ? name != GapMarker.FileName
                : name.EndsWith(".cleaned", StringComparison.Ordinal)
                    || name.EndsWith(".tmp", StringComparison.Ordinal)
                    || (string.CompareOrdinal(name, oldest) < 0
                        && !DroppedRecords.IsName(name)
                        && !name.EndsWith(LogFileNames.TornSuffix, StringComparison.Ordinal)))
            {
                yield return new("delete the file and inode", (name, file.Id), isDelayed ? delayMs : 0);
            }
        }
    }
}

/// <summary>Work that a node must do within some time. Progress changes the subject.</summary>
internal readonly record struct DueTask(string Verb, object Subject, long WithinMs);
