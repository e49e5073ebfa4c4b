using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Repeats the writes of a <see cref="SyncJournal"/> after a crash, before any log of the directory is
/// opened. It can be interrupted and repeated.
/// </summary>
/// <remarks>
/// An operator or Kafka may have replaced a segment since the crash. An entry is therefore written only after
/// the very batch that it followed, and never over another valid batch. That batch was durable, and a log
/// empties the journal before it truncates. So a log's last segment that lacks it has lost synced records.
/// </remarks>
internal sealed class JournalReplay(IShard shard, LogDirectory directory)
{
    private readonly IDisk _disk = directory.Disk;
    private string? _shortSegment;    // one that lacks a batch which an entry follows

    /// <summary>
    /// Returns an error message, or null once the segments are synced and the journal is empty.
    /// </summary>
    /// <param name="onDamaged">
    /// Durably notes that the logs may lack synced records, before the journal that shows it is emptied.
    /// Returns false on a disk error.
    /// </param>
    public async EngineTask<string?> Run(Func<EngineTask<bool>> onDamaged)
    {
        var name = $"{_disk.Name}/{SyncJournal.FileName}";
        var (status, bytes) = await AtomicFile.Read(_disk, SyncJournal.FileName, SyncJournal.SizeBytesMax);
        if (bytes is null && status != IoStatus.NotFound)
        {
            return $"{name} cannot be read; check the disk and its permissions. "
                + "After a power failure, that file may have the only copy of acknowledged records";
        }
        var headerProof = _disk.Keep(SyncJournal.FileName);
        if (bytes is null or [] && headerProof.Before < 0)
        {
            headerProof.Forget();
            return null;
        }
        var contents = JournalContents.Of(bytes);
        var isDamaged = contents.LacksSynced || (headerProof.Before >= 0 && !contents.HasHeader);
        foreach (var entries in contents.Entries.GroupBy(static it => it.Path, StringComparer.Ordinal))
        {
            if (await Repeat(entries.Key, [.. entries]) is not (IoStatus.Ok or IoStatus.NotFound) and var why)
            {
                return $"the records in {name} cannot be written to {entries.Key} ({why}); check the disk, "
                    + "its free space and its permissions";
            }
        }
        if ((isDamaged ? SyncJournal.FileName : _shortSegment) is { } damaged)
        {
            shard.Trace.Mark("journal-damaged");
            directory.Repairs.Add(
                RepairKinds.File,
                $"{damaged} was damaged or missing, so other replicas must supply its records");
            if (!await onDamaged())
            {
                return $"{_disk.Name} cannot be written; check the disk and its permissions";
            }
        }
        return await EmptyJournal(headerProof) ? null : $"{name} cannot be emptied";
    }

    private async EngineTask<IoStatus> Repeat(string path, List<SyncJournalEntry> entries)
    {
        var opened = await _disk.Open(path, OpenMode.Existing);
        var (status, hasPlace) = (opened.Status, opened.File is not null);
        if (opened.File is { } segment)
        {
            for (var i = 0; i < entries.Count && status == IoStatus.Ok; i++)
            {
                (status, var follows) = await Repeat(segment, entries[i]);
                hasPlace &= follows;
            }
            status = status == IoStatus.Ok ? (await _disk.Sync(segment)).Status : status;
            _disk.Close(segment);
        }
        if (!hasPlace && await IsLastSegment(path))
        {
            _shortSegment = path;
        }
        return status;
    }

    /// <summary>The second value says whether the segment has the batch that the entry follows.</summary>
    private async EngineTask<(IoStatus, bool)> Repeat(IFile segment, SyncJournalEntry entry)
    {
        var window = new FileWindow(shard, _disk, segment);
        var (position, previousBytes, previousCrc) = entry.Previous;
        var follows = await window.Load(position - previousBytes, previousBytes)
            && StoredBatch.Read(window.Span).Crc == previousCrc;
        var isLost = follows && await IsLost(window, entry);
        window.Release();
        if (window.HasFailed || !isLost)
        {
            return (window.HasFailed ? IoStatus.Failed : IoStatus.Ok, follows);
        }
        shard.Trace.Mark("journal-entry-replayed");
        return ((await _disk.Write(segment, position, [entry.Batches])).Status, follows);
    }

    /// <summary>Whether the segment lacks the entry's bytes, and has no other batch in their place.</summary>
    private static async EngineTask<bool> IsLost(FileWindow segment, SyncJournalEntry entry)
    {
        var position = entry.Previous.EndBytes;
        if (await segment.Load(position, entry.Batches.Length)
            && segment.Span.SequenceEqual(entry.Batches.Span))
        {
            return false;
        }
        var hasOther = await segment.Load(position, StoredBatch.HeaderBytes)
            && await segment.Load(position, BatchCheck.SizeOf(segment.Span))
            && BatchCheck.IsBatch(segment.Span)
            && StoredBatch.Read(segment.Span).Crc != StoredBatch.Read(entry.Batches.Span).Crc;
        return !hasOther;
    }

    /// <summary>Kafka may have deleted or compacted an earlier segment, or the whole partition.</summary>
    private async EngineTask<bool> IsLastSegment(string path) =>
        path.Split('/') is [var folder, var name]
        && await _disk.List(folder) is { Status: IoStatus.Ok } listing
        && !listing.Names.Any(it => LogFileNames.TryParseSegment(it, out _)
            && string.CompareOrdinal(it, name) > 0);

    private async EngineTask<bool> EmptyJournal(IKeptNumber headerProof)
    {
        var opened = await _disk.Open(SyncJournal.FileName, OpenMode.Existing);
        if (opened.File is not { } journal)
        {
            return opened.Status == IoStatus.NotFound
                && await SyncJournal.Empty(_disk, journal: null, headerProof) == IoStatus.Ok;
        }
        var status = await SyncJournal.Empty(_disk, journal, headerProof);
        _disk.Close(journal);
        return status == IoStatus.Ok;
    }
}
