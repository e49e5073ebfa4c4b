using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Reads what a power cut would leave of each disk's journal, and notes the copies at their segments. The
/// other oracles then count those bytes as durable. Checks that the journal is emptied only after they are
/// durable in the segments.
/// </summary>
internal sealed class JournalCopies : IDiskWatcher
{
    public const string PromiseId = "S1";

    private readonly Dictionary<SimDisk, Journal> _journals = [];

    public void OnDiskAsked(World world, SimDisk disk, in DiskRequest request)
    {
        if (request is not { Kind: DiskRequestKind.Truncate or DiskRequestKind.Write, Offset: 0 }
            || request.Path != SyncJournal.FileName
            || !_journals.Remove(disk, out var journal))
        {
            return;
        }
        foreach (var (path, segment) in journal.Segments)
        {
            if (segment.DurableLength < segment.RecoverableLength
                && ReferenceEquals(disk.Tree.Find(path), segment)
                && !world.Damage.Has(disk))
            {
                var words = $"the journal is emptied, although only it has the end of {path}";
                world.Fail(new BrokenPromise(PromiseId, words), disk.Node);
            }
            segment.Copies.Clear();
        }
    }

    public void OnDiskDone(World world, SimDisk disk, in DiskRequest request, IoStatus status)
    {
        if (request.Kind != DiskRequestKind.Sync
            || request.Path != SyncJournal.FileName
            || disk.Tree.Root.Durable.GetValueOrDefault(SyncJournal.FileName) is not FileNode file)
        {
            return;
        }
        if (!_journals.TryGetValue(disk, out var journal) || journal.File != file)
        {
            _journals[disk] = journal = new Journal(file);
        }
        journal.ReadOn(disk);
    }

    private sealed class Journal(FileNode file)
    {
        private long _readBytes;
        private ulong? _generation;

        public FileNode File => file;

        public List<(string Path, FileNode Segment)> Segments { get; } = [];

        public void ReadOn(SimDisk disk)
        {
            var bytes = new byte[long.Max(0, file.DurableLength - _readBytes)];
            file.ReadDurable(_readBytes, bytes);
            ReadOnlyMemory<byte> rest = bytes;
            while (SyncJournalEntry.Take(ref rest, _generation) is { } entry)
            {
                _generation = entry.Generation;
                if (disk.Tree.Find(entry.Path) is FileNode segment
                    && entry.Previous.EndBytes <= segment.RecoverableLength)
                {
                    segment.Copies.Add((entry.Previous.EndBytes, entry.Batches));
                    if (segment.Copies.Count == 1)
                    {
                        Segments.Add((entry.Path, segment));
                    }
                }
            }
            _readBytes += bytes.Length - rest.Length;
        }
    }
}
