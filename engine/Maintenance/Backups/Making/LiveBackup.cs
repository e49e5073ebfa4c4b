using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>Takes the lease of a store, backs up a running cluster, and deletes what has expired.</summary>
/// <remarks>A run that loses its lease, as after a pause, waits for its turn again and starts over.</remarks>
internal sealed class LiveBackup(ClusterQueries queries, BackupObjects objects, BackupOptions options)
{
    private const int TurnsMax = 5;

    /// <summary>Another thread may read this during the run.</summary>
    public BackupProgress Progress { get; } = new();

    /// <summary>Called as soon as the backup exists, because a deletion may still fail.</summary>
    public Action<BackupManifest>? Made { get; init; }

    public async EngineTask<BackupReport> Run()
    {
        var clusterId = queries.Require(await queries.Admin.DescribeCluster(ClusterQueries.TimeoutMs)).Id!;
        for (var turn = 1; ; turn++)
        {
            var lease = await BackupLease.Take(
                objects, options.LeaseMs, () => Progress.Obstacle = "another run writes to the store");
            try
            {
                var report = await Run(clusterId, new BackupWriter(await BackupStore.Open(objects), lease));
                await lease.End();
                return report;
            }
            catch (MaintenanceException error)
            {
                await lease.End();
                if (turn == TurnsMax || (error.Cause != StopCause.Busy && await lease.IsHeld()))
                {
                    throw new MaintenanceException(error.Cause, $"no backup was made: {error.Message}");
                }
                queries.Shard.Trace.Mark("backup-lease-lost");
            }
        }
    }

    private async EngineTask<BackupReport> Run(string clusterId, BackupWriter writer)
    {
        Progress.Obstacle = null;
        var basis = await BackupBasis.Read(writer, clusterId, options, Progress);
        var manifest = await new BackupRounds(queries, writer, basis, options, Progress).Run();
        var report = new BackupReport(manifest, ListedBackup.Of(await writer.Add(manifest), manifest));
        Made?.Invoke(manifest);
        try
        {
            await Prune(writer, report);
        }
        catch (MaintenanceException error)
        {
            report.PruningProblem = error;
        }
        report.DamagedCount = writer.Damaged.Except(writer.Store.Catalog.Damaged).Count();
        return report;
    }

    private async EngineTask Prune(BackupWriter writer, BackupReport report)
    {
        var store = await BackupStore.Open(objects);
        var (backups, unreadable) = await store.List();
        var all = BackupRetention.SeriesOf(backups).FindAll(it => it[0].Choice == report.Backup.Choice);
        var own = all.Find(it => it.Exists(one => one.Key == report.Backup.Key));
        report.Unreadable = unreadable.ConvertAll(BackupKeys.IdOf);
        report.OfOtherClusters = [.. all.Where(it => it != own).SelectMany(static it => it)];
        if (own?[0].Key == report.Backup.Key && options.Retention is { } retention
            && await CheckReliedOn(store, writer, retention, own, report.Manifest))
        {
            var expired = retention.Expired(own);
            await writer.Remove(expired.ConvertAll(static it => it.Key));
            report.Deleted = expired.ConvertAll(static it => it.Id);
        }
        await writer.Sweep(takesFormer: options.Retention is not null);
    }

    /// <summary>
    /// Reads the backups that would displace others, and marks the damaged ones in the series. Returns false
    /// if none would.
    /// </summary>
    private async EngineTask<bool> CheckReliedOn(
        BackupStore store,
        BackupWriter writer,
        BackupRetention retention,
        List<ListedBackup> series,
        BackupManifest made)
    {
        var (whole, read) = (made.Ranges.ToHashSet(), new List<string>());
        while (retention.ReliedOn(series).FirstOrDefault(it => !read.Contains(it.Key)) is { } next)
        {
            read.Add(next.Key);
            var manifest = next == series[0] ? made : await store.TryManifest(next.Key);
            var unknown = (manifest?.Ranges ?? []).Where(it => !whole.Contains(it));
            var isDamaged = manifest is null;
            await Overlapped.Run(
                unknown.GroupBy(static it => it.Key).ToList(),
                PieceReader.ReadsAtOnce,
                async ranges =>
                {
                    if ((await objects.Read([.. ranges])).Any(static it => it.IsEmpty))
                    {
                        isDamaged = true;
                        writer.Damaged.Add(ranges.Key);
                    }
                    else
                    {
                        whole.UnionWith(ranges);
                    }
                });
            series[series.IndexOf(next)] = next with { IsDamaged = isDamaged };
        }
        return read is [_, ..];
    }
}

/// <summary>The result of a run that has made a backup.</summary>
internal sealed class BackupReport(BackupManifest manifest, ListedBackup backup)
{
    public BackupManifest Manifest => manifest;

    public ListedBackup Backup => backup;

    /// <summary>The ids of the backups that have expired.</summary>
    public List<string> Deleted { get; set; } = [];

    /// <summary>The number of objects of earlier backups in which this run has found damage.</summary>
    public int DamagedCount { get; set; }

    /// <summary>The ids of the backups whose manifests are damaged. Only an operator deletes them.</summary>
    public List<string> Unreadable { get; set; } = [];

    /// <summary>The backups from before the cluster was founded anew. These stay too.</summary>
    public List<ListedBackup> OfOtherClusters { get; set; } = [];

    /// <summary>The reason why needless objects or expired backups remain, or null.</summary>
    public MaintenanceException? PruningProblem { get; set; }
}
