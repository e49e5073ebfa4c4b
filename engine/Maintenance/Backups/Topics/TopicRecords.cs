using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Restores;

namespace Testbed.Maintenance.Backups;

/// <summary>Copies the committed records of a saved topic into a running cluster, at their offsets.</summary>
internal sealed class TopicRecords(BackupObjects objects, SavedTopic topic, BackupProgress progress)
{
    private const int PartitionsAtOnce = 8;
    private const int ReadsAtOnce = 2;

    /// <summary>A partition that the backup lacks stays empty, so that no offset is used twice.</summary>
    public List<SavedTransactions> Partitions { get; } = topic.Partitions.ConvertAll(static it =>
        new SavedTransactions(it.Problem is null
            ? it
            : new(it.TopicId, it.Name) { Start = it.End, End = it.End, Problem = it.Problem }));

    /// <summary>Reads all pieces, to learn the outcomes of the transactions.</summary>
    /// <param name="skipsDamage">False to throw if a committed record may be lost.</param>
    public async EngineTask Check(bool skipsDamage)
    {
        var pieces = PieceReader.PiecesOf(Partitions.Select(static it => it.Saved));
        (progress.DoneBytes, progress.TotalBytes) = (0, Partitions.Sum(static it => it.Saved.SizeBytes));
        await PieceReader.Read(objects, pieces, (it, bytes) =>
        {
            Partitions[it.Partition.Name.Partition].Add(it.Piece, bytes.Span);
            progress.DoneBytes += it.Piece.Range.SizeBytes;
            return default;
        });
        var committing = Partitions.Exists(static it => it.HasOpen)
            ? await CommittingTransactions.Read(new(objects, topic.Manifest))
            : null;
        Partitions.ForEach(it => it.EndOpen(committing));
        if (!skipsDamage && Partitions.Select(LossOf).OfType<string>().FirstOrDefault() is { } loss)
        {
            throw new MaintenanceException(
                StopCause.StoreFailed,
                $"backup {topic.Manifest.Id} {loss}. Choose another with --backup, or add --skip-damaged to "
                    + "get the other records");
        }
    }

    /// <summary>Writes what the new topic lacks. Call this after <see cref="Check"/>.</summary>
    public EngineTask Write(ClusterQueries queries, string name)
    {
        progress.DoneBytes = 0;
        var waiting = new Queue<SavedTransactions>(Partitions);
        return Overlapped.Run(Enumerable.Range(0, PartitionsAtOnce), PartitionsAtOnce, async _ =>
        {
            while (waiting.TryDequeue(out var it))
            {
                await Write(it, new RestoreWriter(queries, new(name, it.Saved.Name.Partition)));
            }
        });
    }

    private static string? LossOf(SavedTransactions it) =>
        it.Saved.Problem is { } problem ? $"lacks {it.Saved.Name}: {problem}"
        : it.Damaged is [var first, ..] ? $"has {it.Saved.Name} in the missing or damaged {first.Range.Key}"
        : it.Gaps is [_, ..] ? $"lacks the outcomes of the open transactions of {it.Saved.Name}"
        : null;

    private async EngineTask Write(SavedTransactions transactions, RestoreWriter writer)
    {
        var saved = transactions.Saved;
        var first = await writer.FindStart(saved.Start, saved.End);
        var batcher = new RestoreBatcher(objects.Shard.Buffers, first);
        var from = long.Max(first, saved.Start);
        var pieces = saved.Pieces.Except(transactions.Damaged).Where(it => it.End > from).ToList();
        progress.DoneBytes += saved.SizeBytes - pieces.Sum(static it => (long)it.Range.SizeBytes);
        await Overlapped.Run(pieces, ReadsAtOnce, Read, async (piece, bytes) =>
        {
            await writer.Append(batcher.Add(bytes.Span, transactions.LeftOutIn(piece), ref from));
            progress.DoneBytes += bytes.Length;
        });
        await writer.Append(batcher.Finish(saved.End));
        await writer.DeleteBelow(saved.Start);
    }

    private async EngineTask<ReadOnlyMemory<byte>> Read(SavedPiece piece) =>
        await objects.Read([piece.Range]) is [{ IsEmpty: false } bytes]
            ? bytes
            : throw objects.Failure($"{piece.Range.Key} has been deleted or damaged during the restore");
}
