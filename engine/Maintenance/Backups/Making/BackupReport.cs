using System.Collections.Generic;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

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

    /// <summary>The excluded topics that the cluster does not have.</summary>
    public List<string> UnknownExcluded { get; set; } = [];

    /// <summary>The reason why the cluster has not learned the time of this backup, or null.</summary>
    public string? NoteProblem { get; set; }
}
