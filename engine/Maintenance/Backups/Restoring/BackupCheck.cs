using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>Reads a whole backup, and tells which parts of it can be restored.</summary>
internal sealed class BackupCheck
{
    /// <summary>Another thread may read this and the following during the run.</summary>
    public long ReadBytes { get; private set; }

    public long TotalBytes { get; private set; }

    /// <summary>The keys of the objects that are missing or damaged.</summary>
    public List<string> Damaged { get; private set; } = [];

    /// <summary>Completes the sentence "the backup ..." if it is not whole.</summary>
    public string Advice { get; private set; } = "";

    public List<string> Notices { get; private set; } = [];

    /// <param name="objects">The store.</param>
    /// <param name="id">Null for the newest backup.</param>
    public async EngineTask<ListedBackup> Run(BackupObjects objects, string? id)
    {
        var store = await BackupStore.Open(objects);
        var manifest = await store.Manifest(id);
        var backup = ListedBackup.Of(store.KeyOf(id), manifest);
        TotalBytes = backup.SizeBytes;
        var hasMetadata = await objects.Read([manifest.Metadata]) is [{ IsEmpty: false }];
        var damaged = new List<PartitionPiece>();
        await PieceReader.Read(objects, PieceReader.PiecesOf(manifest.Partitions), (it, bytes) =>
        {
            ReadBytes += it.Piece.Range.SizeBytes;
            if (bytes.IsEmpty)
            {
                damaged.Add(it);
            }
            return default;
        });
        var keys = damaged.Select(static it => it.Piece.Range.Key).Distinct();
        var lost = manifest.Partitions.Where(static it => it.Problem is not null)
            .Union(damaged.Select(static it => it.Partition)).ToList();
        Damaged = [.. hasMetadata ? keys : keys.Prepend(manifest.Metadata.Key)];
        Notices = [.. objects.Notices];
        Advice = !hasMetadata ? "cannot be restored. Make a new one"
            : lost is [] ? $"lacks {string.Join(", ", backup.Lacks)}"
            : $"can be restored only with {RestoreChoice.FlagsWithout(lost)}. Make a new one";
        return backup;
    }
}
