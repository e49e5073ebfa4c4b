using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>Reads the pieces of many partitions with few requests, each partition's in their order.</summary>
/// <remarks>
/// A pack has pieces of many partitions. Later pieces are mostly in later packs, so the reader passes through
/// the packs in the order of their keys, and takes each piece that is the next one of its partition. A piece
/// that was moved to a later pack holds its successors up until the next pass.
/// </remarks>
internal static class PieceReader
{
    public const int ReadsAtOnce = 8;

    /// <param name="objects">The store.</param>
    /// <param name="pieces">The pieces, with those of each partition in their order.</param>
    /// <param name="use">Gets each piece with its bytes, or with none if it is missing or damaged.</param>
    public static EngineTask Read(
        BackupObjects objects,
        IEnumerable<PartitionPiece> pieces,
        Func<PartitionPiece, ReadOnlyMemory<byte>, EngineTask> use) => Overlapped.Run(
        Plan(pieces),
        ReadsAtOnce,
        request => objects.Read(request.ConvertAll(static it => it.Piece.Range)),
        async (request, parts) =>
        {
            foreach (var (piece, bytes) in request.Zip(parts))
            {
                await use(piece, bytes);
            }
        });

    public static List<PartitionPiece> PiecesOf(IEnumerable<SavedPartition> partitions) =>
        [.. partitions.SelectMany(static it => it.Pieces, (it, piece) => new PartitionPiece(it, piece))];

    /// <summary>Returns the pieces of each request.</summary>
    public static List<List<PartitionPiece>> Plan(IEnumerable<PartitionPiece> pieces)
    {
        var placed = new List<(int Pass, string Key, PartitionPiece Piece)>();
        foreach (var it in pieces)
        {
            var key = it.Piece.Range.Key;
            var pass = placed is [.., var last] && last.Piece.Partition == it.Partition
                ? last.Pass + (string.CompareOrdinal(key, last.Key) < 0 ? 1 : 0)
                : 0;
            placed.Add((pass, key, it));
        }
        return
        [
            .. placed.OrderBy(static it => it.Pass).ThenBy(static it => it.Key, StringComparer.Ordinal)
                .GroupBy(static it => (it.Pass, it.Key), static it => it.Piece)
                .Select(static it => it.ToList()),
        ];
    }
}

/// <summary>A piece with its partition.</summary>
internal sealed record PartitionPiece(SavedPartition Partition, SavedPiece Piece);
