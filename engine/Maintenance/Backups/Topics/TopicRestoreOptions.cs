using System.Collections.Generic;

namespace Testbed.Maintenance.Backups;

/// <summary>The flags of `testbed backup restore`.</summary>
/// <param name="Topic">The topic in the backup.</param>
/// <param name="ToTopic">The new topic.</param>
internal sealed record TopicRestoreOptions(string Topic, string ToTopic)
{
    /// <summary>Null for the newest backup that has the topic.</summary>
    public string? BackupId { get; init; }

    /// <summary>Null for the former number, or one for each broker if that is less.</summary>
    public short? ReplicationFactor { get; init; }

    /// <summary>The settings that replace those of the backup.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Configs { get; init; } = [];

    /// <summary>The groups that get their offsets in the new topic. Null stands for all.</summary>
    public IReadOnlyList<string>? Groups { get; init; } = [];

    public bool SkipsDamage { get; init; }
}
