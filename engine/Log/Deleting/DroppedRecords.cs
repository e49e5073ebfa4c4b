using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>
/// Keeps the records aside that a follower must truncate although they may have been committed. They may be
/// the last copy, so an operator can print them and send them again.
/// </summary>
/// <remarks>
/// Each truncation leaves one file of batches in the partition's directory, so the file goes with its topic.
/// Its name is FIRST_OFFSET-NEWEST_TIMESTAMP.dropped. It is deleted after a week, when retention or
/// DeleteRecords would have reached it, or when the disk needs the space.
/// </remarks>
internal sealed class DroppedRecords(IShard shard, PartitionLog log)
{
    public const string Suffix = ".dropped";

    private const long KeptMsMax = 7L * 24 * 3_600_000;
    private const int FileBytesMax = 256 * 1024 * 1024;
    private const int FilesMax = 4;
    private const int ReadBytes = 1024 * 1024;

    /// <summary>The names of the files in the partition's directory.</summary>
    public IReadOnlyList<string> Files { get; set; } = [];

    private IDisk Disk => log.Disk;

    public static bool IsName(string name) => Parse(name) is not null;

    /// <summary>
    /// Copies the batches from the one that contains this offset on, as far as they are readable and the disk
    /// has room to spare. Nothing may be appended meanwhile.
    /// </summary>
    public async EngineTask Keep(Offset from)
    {
        await log.SegmentLock.Take();
        if (log.IsUsable && await Write(from) is not (IoStatus.Ok or IoStatus.NoSpace) and var failure)
        {
            log.OnFailure(failure);
        }
        log.SegmentLock.End();
        await DeleteExpired();
    }

    /// <summary>Deletes the files that are due, and forgets those that an operator has deleted.</summary>
    public async EngineTask DeleteExpired()
    {
        if (Files is [])
        {
            return;
        }
        await log.SegmentLock.Take();
        if (log.IsUsable && await Disk.List(log.Directory) is { Status: IoStatus.Ok } listing)
        {
            var kept = new List<string>();
            var files = listing.Names.Zip(listing.ModifiedMs).Where(static it => IsName(it.First));
            foreach (var (name, droppedMs) in files.OrderByDescending(static it => it.Second))
            {
                var isDue = kept.Count >= FilesMax || IsExpired(name, droppedMs);
                if (!isDue || !(await Disk.Delete(log.Store.PathOf(name))).IsOk)
                {
                    kept.Add(name);
                }
            }
            Files = kept;
        }
        log.SegmentLock.End();
    }

    private static (Offset FirstOffset, long NewestMs)? Parse(string name) =>
        name.Split('-') is [var first, var second]
        && LogFileNames.TryParse(first, "", out var firstOffset)
        && second.EndsWith(Suffix, StringComparison.Ordinal)
        && long.TryParse(second[..^Suffix.Length], CultureInfo.InvariantCulture, out var ms)
            ? (firstOffset, ms)
            : null;

    /// <summary>A tombstone cannot reach the file, so it counts as gone when a tombstone would be.</summary>
    private bool IsExpired(string name, long droppedMs)
    {
        var (firstOffset, newestMs) = Parse(name)!.Value;
        var (settings, nowMs) = (log.Settings, shard.WallMs);
        return nowMs - droppedMs > KeptMsMax
            || (settings.IsCompacted && nowMs - droppedMs > settings.DeleteRetentionMs)
            || (settings is { IsDeleted: true, RetentionMs: >= 0 } && nowMs - newestMs > settings.RetentionMs)
            || log.StartOffset > firstOffset
            || log.LogDir.Room.IsFull;
    }

    private async EngineTask<IoStatus> Write(Offset from)
    {
        var temporary = log.Store.PathOf($"{Suffix}{AtomicFile.TemporarySuffix}");
        var opened = await Disk.Open(temporary, OpenMode.CreateEmpty);
        if (opened.File is not { } file)
        {
            return opened.Status;
        }
        var (status, name) = await Copy(Offset.Max(from, log.StartOffset), file);
        status = status == IoStatus.Ok && name is not null ? (await Disk.Sync(file)).Status : status;
        Disk.Close(file);
        if (status != IoStatus.Ok || name is null)
        {
            await Disk.Delete(temporary);
            return status;
        }
        status = (await Disk.Rename(temporary, log.Store.PathOf(name))).Status;
        if (status == IoStatus.Ok)
        {
            shard.Trace.Mark("dropped-records-kept");
            Files = [name, .. Files];
        }
        return status;
    }

    /// <summary>Returns the name for the file, or null if it has no batch.</summary>
    private async EngineTask<(IoStatus Status, string? Name)> Copy(Offset from, IFile file)
    {
        var (firstOffset, newestMs, sizeBytes) = (Offset.None, -1L, 0L);
        while (sizeBytes < FileBytesMax && log.IsUsable && from >= log.StartOffset && from < log.WrittenEnd
            && await log.ReadCopy(from, log.WrittenEnd, ReadBytes) is { } bytes
            && WholeBatches(bytes) is [_, ..] batches
            && log.LogDir.Room.TryTakeSpare(bytes.Length))
        {
            var wholeBytes = batches.Sum(static it => it.SizeBytes);
            if (await Disk.Write(file, sizeBytes, [bytes.AsMemory(0, wholeBytes)]) is { IsOk: false } failed)
            {
                return (failed.Status, null);
            }
            firstOffset = sizeBytes == 0 ? from : firstOffset;
            newestMs = long.Max(newestMs, batches.Max(static it => it.MaxTimestampMs));
            (from, sizeBytes) = (batches[^1].EndOffset, sizeBytes + wholeBytes);
        }
        var ending = $"-{(newestMs < 0 ? shard.WallMs : newestMs)}{Suffix}";
        return (IoStatus.Ok, sizeBytes == 0 ? null : LogFileNames.OfSegment(firstOffset, ending));
    }

    private static List<StoredBatch> WholeBatches(ReadOnlySpan<byte> bytes)
    {
        var batches = new List<StoredBatch>();
        while (BatchFrame.Of(bytes) is { Framing: BatchFraming.Whole } frame)
        {
            batches.Add(StoredBatch.Read(bytes));
            bytes = bytes[(int)frame.SizeBytes..];
        }
        return batches;
    }
}
