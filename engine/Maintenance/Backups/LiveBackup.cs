using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;
using Testbed.Node.Backups;

namespace Testbed.Maintenance.Backups;

/// <summary>Backs up a running cluster.</summary>
/// <remarks>
/// Each round takes a cut, and copies what the store lacks of it. A round fails if a leader changes, or if it
/// outlasts the brokers' pause of compaction. Its records stay, so the next round has less to copy. The first
/// round that succeeds is the backup. An interrupted run is continued in the same way.
/// </remarks>
internal sealed class LiveBackup(ClusterQueries queries, BackupStore store)
{
    private const int RoundsMax = 20;
    private const int PartitionsAtOnce = 6;
    private const long RetryMs = 250;
    private const long SaveEveryMs = 10_000;

    private readonly Dictionary<(Uuid, int), SavedPartition> _saved = [];
    private string _clusterId = "";
    private long _lastTimeMs;
    private Instant _saveAt;

    public long BytesPerSecond { get; init; } = long.MaxValue;

    /// <summary>If true, it relies on no object of earlier backups, and so replaces damaged ones.</summary>
    public bool CopiesAll { get; init; }

    /// <summary>The time for which it tries to take a cut.</summary>
    public long WaitMs { get; init; } = 60_000;

    /// <summary>Another thread may read this and the two following during the run.</summary>
    public long CopiedBytes { get; private set; }

    /// <summary>An estimate of the bytes that this run copies.</summary>
    public long TotalBytes { get; private set; }

    /// <summary>The reason why the backup waits or repeats; null while it copies.</summary>
    public string? Obstacle { get; private set; }

    private IShard Shard => queries.Shard;

    public async EngineTask<BackupManifest> Run()
    {
        await ReadBasis();
        for (var round = 1; ; round++)
        {
            var (attempt, began, cut) = await TakeCut();
            var metadata = BackupManifest.MetadataOf(cut.Metadata.Length, Crc32C.Of(cut.Metadata));
            var manifest = new BackupManifest(
                _clusterId, _lastTimeMs = long.Max(Shard.WallMs, _lastTimeMs + 1), metadata, Saved(cut));
            Obstacle = await Copy(attempt, cut, manifest);
            if (Shard.Now.MsSince(began) > BackupCuts.PauseMs * 9 / 10)
            {
                Obstacle ??= "clients write faster than the backup copies; raise --throttle";
            }
            if (Obstacle is null)
            {
                await store.Put(metadata.Key, cut.Metadata);
                await store.Complete(manifest);
                return manifest;
            }
            Shard.Trace.Mark("backup-cut-repeated");
            await store.SaveProgress(manifest);
            if (round == RoundsMax)
            {
                throw new MaintenanceException(StopCause.NotHealthy, $"no backup was made: {Obstacle}");
            }
            await Shard.Delay(RetryMs);
        }
    }

    /// <summary>A partition of which the store has lost an object is copied again.</summary>
    private async EngineTask ReadBasis()
    {
        _clusterId = queries.Require(await queries.Admin.DescribeCluster(ClusterQueries.TimeoutMs)).Id!;
        if (await store.Basis() is not { } basis)
        {
            return;
        }
        if (basis.ClusterId != _clusterId)
        {
            throw new MaintenanceException(
                StopCause.Refused,
                $"the store has backups of cluster {basis.ClusterId}, and this is cluster {_clusterId}. Give "
                    + "each cluster a folder of its own");
        }
        var present = await store.Pieces();
        _lastTimeMs = basis.TimeMs;
        foreach (var it in basis.Partitions)
        {
            if (!CopiesAll && it.Objects.All(one => present.Contains(new(one.Key, one.SizeBytes))))
            {
                _saved[(it.TopicId, it.Name.Partition)] = it;
            }
        }
    }

    private async EngineTask<(CutAttempt Attempt, Instant Began, ClusterCut Cut)> TakeCut()
    {
        var deadline = Shard.Now.PlusMs(WaitMs);
        for (var pauseMs = RetryMs; ; pauseMs = long.Min(2 * pauseMs, 8 * RetryMs))
        {
            var (attempt, began) = (new CutAttempt(queries), Shard.Now);
            try
            {
                return (attempt, began, await attempt.Take());
            }
            catch (MaintenanceException error)
            {
                await attempt.End();
                if (error.Cause != StopCause.Unknown || Shard.Now >= deadline)
                {
                    throw new MaintenanceException(error.Cause, $"no backup was made: {error.Message}");
                }
                Obstacle = error.Message;
            }
            await Shard.Delay(pauseMs);
        }
    }

    private List<SavedPartition> Saved(ClusterCut cut) => cut.Partitions.ConvertAll(it =>
    {
        var key = (it.Ends.TopicId, it.Name.Partition);
        _saved.TryAdd(key, new(key.TopicId, it.Name));
        return _saved[key];
    });

    /// <summary>Returns null if all is copied, and otherwise the first reason.</summary>
    private async EngineTask<string?> Copy(CutAttempt attempt, ClusterCut cut, BackupManifest manifest)
    {
        var rate = new TransferRate(Shard, () => BytesPerSecond);
        var waiting = new Queue<PartitionCopy>(cut.Partitions.Zip(
            manifest.Partitions,
            (it, saved) => new PartitionCopy(queries, store, saved, it) { Pace = Pace }));
        waiting.ToList().ForEach(it => it.Prepare(manifest.TimeMs));
        TotalBytes = CopiedBytes + cut.Partitions.Zip(manifest.Partitions)
            .Sum(static it => long.Max(0, it.First.Ends.SizeBytes - it.Second.SizeBytes));
        (Obstacle, _saveAt) = (null, Shard.Now.PlusMs(SaveEveryMs));
        string? problem = null;
        var failures = await ClusterQueries.AskEach(Enumerable.Range(0, PartitionsAtOnce), _ => Work());
        await attempt.End();
        return failures.Find(static it => it is not null) is { } failure ? throw failure : problem;

        async EngineTask<MaintenanceException?> Work()
        {
            try
            {
                while (waiting.TryDequeue(out var copy))
                {
                    var own = await copy.Run();
                    problem ??= own;
                }
                return null;
            }
            catch (MaintenanceException error)
            {
                waiting.Clear();
                return error;
            }
        }

        async EngineTask Pace(int bytes)
        {
            CopiedBytes += bytes;
            if (Shard.Now >= _saveAt)
            {
                _saveAt = Shard.Now.PlusMs(SaveEveryMs);
                await store.SaveProgress(manifest);
            }
            await rate.Take(bytes, static () => false);
        }
    }
}
