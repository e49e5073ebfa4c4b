using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Maintenance.Backups;

/// <summary>Moves pieces into new packs, so that the objects of a backup have no other records.</summary>
/// <remarks>
/// An earlier pack may also have the records of a deleted topic, or batches below a log's start. If the new
/// backup used that pack, they would stay in the store after the last backup that had them.
/// </remarks>
internal sealed class Repacking(BackupWriter writer, PackWriter packs)
{
    /// <summary>Above this number, the small packs are joined.</summary>
    private const int SmallPacksMax = 16;

    /// <summary>A partition gets a problem if a piece has been damaged since the run began.</summary>
    public async EngineTask Run(IReadOnlyList<SavedPartition> partitions)
    {
        for (var moving = ToMove(partitions); moving is [_, ..]; moving = ToMove(partitions))
        {
            await packs.Flush();
            var places = new Dictionary<StoredRange, SavedPiece>();
            await PieceReader.Read(writer.Store.Objects, moving, async (it, bytes) =>
            {
                places[it.Piece.Range] = bytes.IsEmpty ? Lose(it) : Move(it.Partition, bytes);
                await packs.AwaitRoom();
            });
            foreach (var pieces in partitions.Select(static it => it.Pieces))
            {
                for (var index = 0; index < pieces.Count; index++)
                {
                    pieces[index] = places.GetValueOrDefault(pieces[index].Range, pieces[index]);
                }
            }
        }
    }

    private List<PartitionPiece> ToMove(IReadOnlyList<SavedPartition> partitions)
    {
        foreach (var lacking in partitions.Where(static it => it.Problem is not null))
        {
            lacking.Pieces.Clear();
        }
        packs.Seal();
        var pieces = PieceReader.PiecesOf(partitions);
        var byKey = pieces.GroupBy(static it => it.Piece.Range.Key, StringComparer.Ordinal).ToList();
        var small = byKey.FindAll(it => packs.SizeOf(it.Key) < PackWriter.SmallBytes);
        var keys = byKey.Where(HasOtherBytes).Concat(small.Count > SmallPacksMax ? small : [])
            .Select(static it => it.Key).ToHashSet(StringComparer.Ordinal);
        return pieces.FindAll(it => keys.Contains(it.Piece.Range.Key));
    }

    private bool HasOtherBytes(IGrouping<string, PartitionPiece> pack) =>
        pack.Sum(static it => it.Piece.Range.SizeBytes) != packs.SizeOf(pack.Key)
        || writer.Damaged.Contains(pack.Key)
        || pack.Any(static it => it.Piece.FirstEnd <= it.Partition.Start);

    private SavedPiece Move(SavedPartition saved, ReadOnlyMemory<byte> batches)
    {
        while (StoredBatch.Read(batches.Span) is var first && first.EndOffset.Value <= saved.Start)
        {
            batches = batches[first.SizeBytes..];
        }
        writer.Store.Objects.Shard.Trace.Mark("backup-piece-moved");
        var piece = SavedPiece.Of(batches.Span);
        return piece with { Range = packs.Add(batches, piece.Range.Crc) };
    }

    private SavedPiece Lose(PartitionPiece it)
    {
        writer.Damaged.Add(it.Piece.Range.Key);
        it.Partition.Problem = $"{it.Piece.Range.Key} has been damaged during the backup";
        return it.Piece;
    }
}
