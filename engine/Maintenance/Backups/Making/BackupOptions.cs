namespace Testbed.Maintenance.Backups;

/// <summary>The flags of `testbed backup create`, and the times that the simulator shortens.</summary>
internal sealed record BackupOptions
{
    public TopicChoice Choice { get; init; } = TopicChoice.All();

    /// <summary>Null to keep all backups.</summary>
    public BackupRetention? Retention { get; init; }

    public long BytesPerSecond { get; init; } = long.MaxValue;

    /// <summary>If true, the backup shares no object with earlier ones.</summary>
    public bool CopiesAll { get; init; }

    /// <summary>The time for which a run tries to take a cut, and about that for a partition.</summary>
    public long WaitMs { get; init; } = 60_000;

    public long LeaseMs { get; init; } = BackupLease.UsualMs;
}
