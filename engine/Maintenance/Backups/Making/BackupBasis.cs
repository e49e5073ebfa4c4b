using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>The records of earlier runs from which a backup goes on. It has read each piece back.</summary>
/// <remarks>
/// <para>
/// Compaction erases records in the middle of a log, and the brokers do not tell where. So a compacted
/// partition is fetched from its start in each run, and shares only those pieces that come out the same.
/// </para>
/// <para>
/// A cluster that returns to copies of its disks writes other records at the same offsets, with the same
/// epochs. That takes a restart of all brokers, so after one, all partitions are fetched in that way.
/// </para>
/// </remarks>
internal sealed class BackupBasis
{
    /// <summary>Each run adds a piece to a busy partition. Above this average, they are joined.</summary>
    private const int SmallPiecesMax = 8;

    private readonly OrderedDictionary<(Uuid, int), SavedPartition> _saved = [];
    private readonly Dictionary<(Uuid, int), IReadOnlyList<Uuid>> _processes = [];    // until the first cut
    private readonly Dictionary<(Uuid, int, SavedPiece), SavedPiece> _whole = [];

    private BackupBasis(string clusterId) => ClusterId = clusterId;

    public string ClusterId { get; }

    /// <summary>The time of the newest backup in the store.</summary>
    public long LastTimeMs { get; private set; }

    public static async EngineTask<BackupBasis> Read(
        BackupWriter writer, string clusterId, BackupOptions options, BackupProgress progress)
    {
        var basis = new BackupBasis(clusterId);
        await basis.ReadManifests(writer.Store, options);
        await basis.Check(writer, progress);
        basis.DropSmallPieces();
        return basis;
    }

    /// <summary>Returns what a cut with these processes of brokers can go on from.</summary>
    public SavedPartition Of(Uuid topicId, TopicPartition name, IReadOnlyList<Uuid> processes)
    {
        var key = (topicId, name.Partition);
        _saved.TryAdd(key, new(topicId, name));
        if (_processes.Remove(key, out var former) && !former.Any(processes.Contains))
        {
            _saved[key].KeepFirst(0);
        }
        return _saved[key];
    }

    /// <summary>Returns a piece of an earlier run with the same batches as a new one, or null.</summary>
    public SavedPiece? Like(SavedPartition saved, SavedPiece piece) =>
        _whole.GetValueOrDefault(WithoutPlace(saved, piece));

    private static (Uuid, int, SavedPiece) WithoutPlace(SavedPartition saved, SavedPiece piece)
    {
        var range = piece.Range with { Key = "", Position = 0 };
        return (saved.TopicId, saved.Name.Partition, piece with { Range = range });
    }

    private static int SmallCountAtEnd(SavedPartition saved) => saved.Pieces.Count - 1
        - saved.Pieces.FindLastIndex(static it => it.Range.SizeBytes >= PackWriter.SmallBytes);

    /// <summary>Takes each partition from its newest manifest, back to a complete backup.</summary>
    private async EngineTask ReadManifests(BackupStore store, BackupOptions options)
    {
        var unfinished = store.Catalog.Unfinished;
        var keys = unfinished is null ? store.Manifests : [.. store.Manifests, unfinished];
        foreach (var key in Enumerable.Reverse(keys))
        {
            if (await store.TryManifest(key) is not { } manifest)
            {
                continue;
            }
            if (manifest.ClusterId != ClusterId)
            {
                throw new MaintenanceException(
                    StopCause.Refused,
                    $"the store has backups of cluster {manifest.ClusterId}, and this is cluster "
                        + $"{ClusterId}. Give each cluster a folder of its own");
            }
            LastTimeMs = long.Max(LastTimeMs, manifest.TimeMs);
            if (options.CopiesAll || !store.Catalog.IsReusable(key))
            {
                return;
            }
            if (manifest.Choice.Text == options.Choice.Text)
            {
                foreach (var saved in manifest.Partitions.Where(static it => it.Pieces is [_, ..]))
                {
                    _saved.TryAdd((saved.TopicId, saved.Name.Partition), saved);
                    _processes.TryAdd((saved.TopicId, saved.Name.Partition), manifest.Processes);
                }
                if (key != unfinished && manifest.Partitions.All(static it => it.Problem is null))
                {
                    return;
                }
            }
        }
    }

    /// <summary>Drops each damaged piece with those after it, so that the cluster replaces them.</summary>
    private async EngineTask Check(BackupWriter writer, BackupProgress progress)
    {
        var pieces = PieceReader.PiecesOf(_saved.Values);
        progress.TotalBytes = progress.DoneBytes + _saved.Values.Sum(static it => it.SizeBytes);
        await PieceReader.Read(writer.Store.Objects, pieces, (it, bytes) =>
        {
            progress.DoneBytes += it.Piece.Range.SizeBytes;
            if (bytes.IsEmpty)
            {
                writer.Damaged.Add(it.Piece.Range.Key);
                writer.Store.Objects.Shard.Trace.Mark("backup-object-replaced");
            }
            else
            {
                _whole[WithoutPlace(it.Partition, it.Piece)] = it.Piece;
            }
            return default;
        });
        foreach (var saved in _saved.Values)
        {
            var wholeCount = saved.Pieces.TakeWhile(it => Like(saved, it) is not null).Count();
            saved.KeepFirst(saved.IsCompacted ? 0 : wholeCount);
        }
    }

    /// <summary>All partitions do this in one run, so that their packs become needless together.</summary>
    private void DropSmallPieces()
    {
        var scattered = _saved.Values.Where(static it => SmallCountAtEnd(it) > 1).ToList();
        if (scattered.Sum(SmallCountAtEnd) > SmallPiecesMax * scattered.Count)
        {
            scattered.ForEach(static it => it.KeepFirst(it.Pieces.Count - SmallCountAtEnd(it)));
        }
    }
}
