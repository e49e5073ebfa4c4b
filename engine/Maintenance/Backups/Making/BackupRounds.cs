using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>Copies the records of a running cluster, until the store has those of one cut.</summary>
/// <remarks>
/// Each round takes a cut, and copies what the store lacks of it. A round fails if a partition cannot be
/// read, or if it outlasts the brokers' pause of compaction. Its records stay, so the next round has less to
/// copy. The first round that succeeds is the backup. If none does, the last one is, without the partitions
/// that it could not read.
/// </remarks>
internal sealed class BackupRounds(
    ClusterQueries queries,
    BackupWriter writer,
    BackupBasis basis,
    BackupOptions options,
    BackupProgress progress)
{
    private const int RoundsMax = 20;
    private const int PartitionsAtOnce = 6;
    private const long RetryMs = 250;

    private readonly PackWriter _packs = new(writer);
    private readonly Instant _beganAt = queries.Shard.Now;
    private Instant _saveAt = queries.Shard.Now.PlusMs(options.LeaseMs / 2);
    private long _lastTimeMs = basis.LastTimeMs;
    private MaintenanceException? _failure;

    /// <summary>The cut of the backup, once it is made.</summary>
    public ClusterCut? LastCut { get; private set; }

    private IShard Shard => queries.Shard;

    /// <summary>Returns a manifest whose objects are all in the store.</summary>
    public async EngineTask<BackupManifest> Run()
    {
        var pause = new DoublingPause(RetryMs, long.Max(RetryMs, options.WaitMs / RoundsMax));
        for (var round = 1; round <= RoundsMax; round++)
        {
            var (attempt, cut) = await TakeCut();
            var manifest = ManifestOf(cut);
            var wasPaused = await Copy(attempt, cut, manifest);
            if (wasPaused && (ProblemOf(manifest) is null || round == RoundsMax))
            {
                await new Repacking(writer, _packs).Run(manifest.Partitions);
                if (ProblemOf(manifest) is null || round == RoundsMax)
                {
                    return await Finish(cut, manifest);
                }
            }
            progress.Obstacle =
                ProblemOf(manifest) ?? "clients write faster than the backup copies; raise --throttle";
            Shard.Trace.Mark("backup-cut-repeated");
            await SaveIfDue(manifest);
            await Shard.Delay(pause.NextMs());
        }
        throw new MaintenanceException(StopCause.NotHealthy, progress.Obstacle!);
    }

    private static string? ProblemOf(BackupManifest manifest) =>
        manifest.Partitions.FirstOrDefault(static it => it.Problem is not null) is { } first
            ? $"{first.Name}: {first.Problem}"
            : null;

    private async EngineTask<(CutAttempt Attempt, ClusterCut Cut)> TakeCut()
    {
        var (deadline, pause) = (Shard.Now.PlusMs(options.WaitMs), new DoublingPause(RetryMs, 8 * RetryMs));
        while (true)
        {
            var attempt = new CutAttempt(queries, options.Choice);
            try
            {
                return (attempt, await attempt.Take());
            }
            catch (MaintenanceException error)
            {
                await attempt.End();
                if (error.Cause != StopCause.Unknown || Shard.Now >= deadline)
                {
                    throw new MaintenanceException(error.Cause, error.Message);
                }
                progress.Obstacle = error.Message;
            }
            await Shard.Delay(pause.NextMs());
        }
    }

    /// <summary>The metadata gets its place only in the last round.</summary>
    private BackupManifest ManifestOf(ClusterCut cut)
    {
        _lastTimeMs = long.Max(Shard.WallMs, _lastTimeMs + 1);
        var metadata = new StoredRange("none", 0, cut.Metadata.Length, Crc32C.Of(cut.Metadata));
        var partitions = cut.Partitions.ConvertAll(it => basis.Of(it.TopicId, it.Name, cut.Processes));
        return new(basis.ClusterId, _lastTimeMs, metadata, partitions)
        {
            Choice = options.Choice,
            Directories = cut.Directories,
            Processes = cut.Processes,
            Settings = cut.Settings,
        };
    }

    /// <summary>A partition that the backup lacks keeps its end, from which a restore can go on.</summary>
    private async EngineTask<BackupManifest> Finish(ClusterCut cut, BackupManifest manifest)
    {
        foreach (var (it, saved) in cut.Partitions.Zip(manifest.Partitions))
        {
            Invariant.Assert(saved.Problem is not null || saved.End == it.Ends?.EndOffset);
            saved.End = it.Ends?.EndOffset ?? saved.End;
        }
        var metadata = _packs.AddAlone(cut.Metadata, manifest.Metadata.Crc);
        await _packs.Flush();
        LastCut = cut;
        return manifest with { Metadata = metadata };
    }

    /// <summary>Returns true if compaction has paused all the time.</summary>
    private async EngineTask<bool> Copy(CutAttempt attempt, ClusterCut cut, BackupManifest manifest)
    {
        var rate = new TransferRate(Shard, () => options.BytesPerSecond);
        var copies = new List<PartitionCopy>();
        (progress.Obstacle, progress.TotalBytes) = (null, progress.DoneBytes);
        foreach (var (it, saved) in cut.Partitions.Zip(manifest.Partitions))
        {
            saved.Problem = it.IsBeingRestored ? SavedPartition.Unfinished
                : it.Ends is null ? "no leader knows its end; see testbed health"
                : null;
            if (it is { IsBeingRestored: false, Ends: { } ends })
            {
                copies.Add(new(queries, saved, it.Leader, ends) { Store = Store, Pace = Pace });
                copies[^1].Prepare(manifest.TimeMs);
                progress.TotalBytes += long.Max(0, ends.SizeBytes - saved.SizeBytes);
            }
        }

        // Compacted partitions go first, because the pause is prolonged only for them.
        var waiting = new Queue<PartitionCopy>(copies.OrderByDescending(static it => it.Saved.IsCompacted));
        var compactedCount = copies.Count(static it => it.Saved.IsCompacted);
        attempt.ProlongPauseWhile(() => compactedCount > 0);
        await Overlapped.Run(Enumerable.Range(0, PartitionsAtOnce), PartitionsAtOnce, _ => Work());
        var wasPaused = attempt.HasPaused;
        await attempt.End();
        return _failure is null ? wasPaused : throw _failure;

        async EngineTask Work()
        {
            try
            {
                while (_failure is null && waiting.TryDequeue(out var copy))
                {
                    copy.Saved.Problem = await copy.Run();
                    compactedCount -= copy.Saved.IsCompacted ? 1 : 0;
                }
            }
            catch (MaintenanceException error)
            {
                _failure ??= error;
            }
        }

        async EngineTask Pace(int bytes)
        {
            progress.DoneBytes += _failure is null ? bytes : throw _failure;
            await _packs.AwaitRoom();
            await SaveIfDue(manifest);
            await rate.Take(bytes, () => _failure is not null);
        }
    }

    private SavedPiece Store(SavedPartition saved, ReadOnlyMemory<byte> batches)
    {
        var piece = SavedPiece.Of(batches.Span);
        if (basis.Like(saved, piece) is { } former && !writer.Damaged.Contains(former.Range.Key))
        {
            return former;
        }
        progress.CopiedBytes += batches.Length;
        return piece with { Range = _packs.Add(batches, piece.Range.Crc) };
    }

    /// <summary>The intervals grow, because each saved manifest stays until the run ends.</summary>
    private async EngineTask SaveIfDue(BackupManifest manifest)
    {
        if (Shard.Now < _saveAt)
        {
            return;
        }
        _saveAt = Instant.Never;
        var text = BackupManifestText.Write(manifest);
        await _packs.Flush();
        await writer.SaveProgress(text);
        _saveAt = Shard.Now.PlusMs(long.Max(options.LeaseMs / 2, Shard.Now.MsSince(_beganAt) / 4));
    }
}
