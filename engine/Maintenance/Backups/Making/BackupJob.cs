using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>Takes the lease of a store, adds a backup, and deletes what has expired.</summary>
/// <remarks>A run that loses its lease, as after a pause, waits for its turn again and starts over.</remarks>
internal sealed class BackupJob(BackupObjects objects, BackupOptions options, BackupProgress progress)
{
    private const int TurnsMax = 5;

    /// <summary>Stores the objects that the basis lacks, and returns the manifest.</summary>
    public required Func<BackupWriter, BackupBasis, EngineTask<BackupManifest>> Copy { get; init; }

    /// <summary>Called as soon as the backup exists, because a deletion may still fail.</summary>
    public Action<BackupManifest>? Made { get; init; }

    public async EngineTask<BackupReport> Run(string clusterId)
    {
        for (var turn = 1; ; turn++)
        {
            var lease = await BackupLease.Take(
                objects, options.LeaseMs, () => progress.Obstacle = "another run writes to the store");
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
                objects.Shard.Trace.Mark("backup-lease-lost");
            }
        }
    }

    private async EngineTask<BackupReport> Run(string clusterId, BackupWriter writer)
    {
        progress.Obstacle = null;
        var manifest = await Copy(writer, await BackupBasis.Read(writer, clusterId, options, progress));
        var report = new BackupReport(manifest, ListedBackup.Of(await writer.Add(manifest), manifest));
        Made?.Invoke(manifest);
        try
        {
            await new BackupPruning(writer, report).Run(options.Retention);
        }
        catch (MaintenanceException error)
        {
            report.PruningProblem = error;
        }
        report.DamagedCount = writer.Damaged.Except(writer.Store.Catalog.Damaged).Count();
        return report;
    }
}
