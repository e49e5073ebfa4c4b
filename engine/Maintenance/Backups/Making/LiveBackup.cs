using System;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>Backs up a running cluster, and tells the cluster when it has got a whole backup.</summary>
internal sealed class LiveBackup(ClusterQueries queries, BackupObjects objects, BackupOptions options)
{
    /// <summary>Another thread may read this during the run.</summary>
    public BackupProgress Progress { get; } = new();

    /// <inheritdoc cref="BackupJob.Made"/>
    public Action<BackupManifest>? Made { get; init; }

    public async EngineTask<BackupReport> Run()
    {
        var clusterId = queries.Require(await queries.Admin.DescribeCluster(ClusterQueries.TimeoutMs)).Id!;
        BackupRounds? rounds = null;
        var job = new BackupJob(objects, options, Progress)
        {
            Copy = (writer, basis) => (rounds = new(queries, writer, basis, options, Progress)).Run(),
            Made = Made,
        };
        var report = await job.Run(clusterId);
        report.UnknownExcluded = rounds!.LastCut!.UnknownExcluded;

        // A frequent backup of a few topics must not hide that the backups of all have stopped.
        if (report.Backup.Lacks is [] && options.Choice.Named.Count == 0)
        {
            report.NoteProblem = await LastBackup.Write(queries, report.Manifest.TimeMs);
        }
        return report;
    }
}
