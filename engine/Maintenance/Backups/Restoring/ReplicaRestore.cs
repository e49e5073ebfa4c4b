using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;
using Testbed.Node.Boot;
using Testbed.Node.Placement;

namespace Testbed.Maintenance.Backups;

/// <summary>
/// Writes a broker's replicas from a backup into its new log directories. It writes only segments, and the
/// broker's first start builds the rest from them, as after a crash.
/// </summary>
internal sealed class ReplicaRestore(RestoredCluster cluster, int broker)
{
    public const string Complete = "this node is restored from that backup already. Start it";

    private const long SegmentBytes = 256 * 1024 * 1024;
    private const int PartitionsAtOnce = 8;

    private readonly List<SavedPartition> _partitions = [.. cluster.PartitionsOf(broker)];

    public int ReplicaCount => _partitions.Count;

    public long TotalBytes => _partitions.Sum(static it => it.SizeBytes);

    /// <summary>Another thread may read this during the run.</summary>
    public long WrittenBytes { get; private set; }

    /// <summary>
    /// Leaves a file in each directory that keeps the node from starting. Formatting follows.
    /// </summary>
    public async EngineTask Begin(IReadOnlyList<IDisk> disks)
    {
        var isBegun = false;
        foreach (var disk in disks)
        {
            isBegun |= await IsBegun(disk);
        }
        foreach (var disk in disks)
        {
            // A second run for the same cluster writes the same files, so it may find some.
            var names = (await disk.List("")).Names;
            var hasLogs = names.Any(static it => DirectoryNames.TryParse(it.TrimEnd('/'), out _));
            if (hasLogs && !await IsBegun(disk))
            {
                await RequireUnfinished(disk, isBegun);
            }
            Require(disk, await AtomicText.Write(disk, NodeFormat.RestoringName, cluster.Id));
        }
    }

    /// <summary>Writes the replicas, and then lets the node start.</summary>
    /// <exception cref="MaintenanceException">The store or a disk fails.</exception>
    public async EngineTask Run(BackupObjects objects, IReadOnlyList<IDisk> disks)
    {
        var loads = disks.Select(static disk => new DiskLoad(disk)).ToList();
        var logs = new List<RestoredLog>();
        foreach (var saved in _partitions.OrderByDescending(static it => it.SizeBytes))
        {
            var load = loads.MinBy(static it => (it.Bytes, it.Starts.Count))!;
            (load.Bytes, load.Starts[saved.Name]) = (load.Bytes + saved.SizeBytes, new(saved.Start));
            logs.Add(new(load.Disk, saved, SegmentsOf(saved)));
        }
        await Overlapped.Run(logs, PartitionsAtOnce, MakeDirectory);
        await WritePieces(objects, logs);
        await Overlapped.Run(logs, PartitionsAtOnce, Sync);
        foreach (var load in loads)
        {
            var starts = OffsetCheckpoint.Format(load.Starts);
            Require(load.Disk, await AtomicText.Write(load.Disk, OffsetCheckpoint.LogStartFile, starts));

            // All is synced. Without this file, the controller would report a possible loss.
            var synced = new DurabilityFile(await DurabilityFile.FilesOf(load.Disk), [], []);
            Require(load.Disk, await synced.Write(load.Disk) ? IoStatus.Ok : IoStatus.Failed);
        }
        foreach (var disk in disks)
        {
            Require(disk, (await disk.Delete(NodeFormat.RestoringName)).Status);
            Require(disk, (await disk.SyncDirectory("")).Status);
        }
    }

    private async EngineTask<bool> IsBegun(IDisk disk) =>
        (await AtomicText.Read(disk, NodeFormat.RestoringName)).Text == cluster.Id;

    /// <summary>A node cannot have run while another of its directories shows a begun restore.</summary>
    private async EngineTask RequireUnfinished(IDisk disk, bool isBegunElsewhere)
    {
        var (_, meta) = await AtomicText.Read(disk, MetaProperties.FileName);
        if (MetaProperties.TryParse(meta ?? "", out _)?.ClusterId != cluster.Id)
        {
            throw new MaintenanceException(
                StopCause.NodeExists, $"{disk.Name} has data of another cluster or backup. Empty it first");
        }
        if (!isBegunElsewhere)
        {
            throw new MaintenanceException(StopCause.NodeExists, Complete);
        }
    }

    private static void Require(IDisk disk, IoStatus status)
    {
        if (status != IoStatus.Ok)
        {
            throw new MaintenanceException(
                StopCause.NoRoom,
                $"{disk.Name} cannot be written ({status}). Free space or check its permissions, and run "
                    + "this again");
        }
    }

    /// <summary>
    /// An empty segment at the end keeps the end offset, also if compaction has left a gap.
    /// </summary>
    private static List<RestoredSegment> SegmentsOf(SavedPartition saved)
    {
        var (pieces, first, segments) = (saved.Pieces, 0, new List<RestoredSegment>());
        while (first < pieces.Count)
        {
            var isNear = first == 0 && pieces[0].End - saved.Start <= int.MaxValue;
            var baseOffset = isNear ? long.Min(saved.Start, pieces[0].Base) : pieces[first].Base;
            var (count, bytes) = (1, (long)pieces[first].Range.SizeBytes);
            while (first + count < pieces.Count && bytes < SegmentBytes
                && pieces[first + count].End - baseOffset <= int.MaxValue)
            {
                bytes += pieces[first + count++].Range.SizeBytes;
            }
            segments.Add(new(PathOf(baseOffset), pieces.GetRange(first, count)));
            first += count;
        }
        return [.. segments, new(PathOf(saved.End), [])];

        string PathOf(long baseOffset) => $"{saved.Name}/{LogFileNames.Segment(new(baseOffset))}";
    }

    private static async EngineTask MakeDirectory(RestoredLog log) =>
        Require(log.Disk, await PartitionDirectory.Make(log.Disk, $"{log.Saved.Name}", log.Saved.TopicId));

    private static async EngineTask Sync(RestoredLog log)
    {
        foreach (var segment in log.Segments)
        {
            await WithFile(log.Disk, segment.Path, file => log.Disk.Sync(file));
        }
        Require(log.Disk, (await log.Disk.SyncDirectory($"{log.Saved.Name}")).Status);
    }

    private static async EngineTask WithFile(IDisk disk, string path, Func<IFile, EngineOp<IoResult>> change)
    {
        var (status, file) = await disk.Open(path, OpenMode.OpenOrCreate);
        Require(disk, status);
        var result = await change(file!);
        disk.Close(file!);
        Require(disk, result.Status);
    }

    /// <summary>Reads on after damage, so that the refusal names all of this broker's damage.</summary>
    private async EngineTask WritePieces(BackupObjects objects, List<RestoredLog> logs)
    {
        var places = new Dictionary<StoredRange, (IDisk Disk, string Path, long Position)>();
        foreach (var (log, segment) in logs.SelectMany(static it => it.Segments, ValueTuple.Create))
        {
            var position = 0L;
            foreach (var range in segment.Pieces.Select(static it => it.Range))
            {
                places.Add(range, (log.Disk, segment.Path, position));
                position += range.SizeBytes;
            }
        }
        var damaged = new List<PartitionPiece>();
        await PieceReader.Read(objects, PieceReader.PiecesOf(_partitions), async (it, bytes) =>
        {
            var (disk, path, position) = places[it.Piece.Range];
            if (bytes.IsEmpty)
            {
                damaged.Add(it);
            }
            else if (damaged is [])
            {
                await WithFile(disk, path, file => disk.Write(file, position, [bytes]));
            }
            WrittenBytes += it.Piece.Range.SizeBytes;
        });
        if (damaged is [var first, ..])
        {
            var flags = RestoreChoice.FlagsWithout([.. damaged.Select(static it => it.Partition).Distinct()]);
            throw objects.Failure(
                $"{first.Piece.Range.Key} is missing or damaged. Empty the directories of all nodes. Then "
                    + $"choose another backup with --backup, or give all nodes {flags}. `testbed backup "
                    + "verify` names the damage of all nodes");
        }
    }

    private sealed record RestoredLog(IDisk Disk, SavedPartition Saved, List<RestoredSegment> Segments);

    private sealed record RestoredSegment(string Path, List<SavedPiece> Pieces);

    private sealed class DiskLoad(IDisk disk)
    {
        public IDisk Disk => disk;

        public long Bytes { get; set; }

        public SortedDictionary<TopicPartition, Offset> Starts { get; } = [];
    }
}
