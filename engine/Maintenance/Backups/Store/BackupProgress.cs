namespace Testbed.Maintenance.Backups;

/// <summary>Tells how far a run has come.</summary>
internal sealed class BackupProgress
{
    /// <summary>The bytes that the run has read back from the store or fetched from the cluster.</summary>
    public long DoneBytes { get; set; }

    /// <summary>An estimate of what <see cref="DoneBytes"/> will be at the end of the present step.</summary>
    public long TotalBytes { get; set; }

    /// <summary>The bytes of records that the store did not have.</summary>
    public long CopiedBytes { get; set; }

    /// <summary>The reason why the run waits or repeats, or null.</summary>
    public string? Obstacle { get; set; }
}
