using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;

namespace Testbed.Maintenance.Backups;

/// <summary>The facts about a backup that remain after its long list of pieces is dropped.</summary>
internal sealed record ListedBackup
{
    /// <summary>The key of the manifest.</summary>
    public required string Key { get; init; }

    public string Id => BackupKeys.IdOf(Key);

    public string ClusterId { get; init; } = "";

    public long TimeMs { get; init; }

    /// <inheritdoc cref="TopicChoice.Text"/>
    public string Choice { get; init; } = "";

    /// <summary>The ids of the topics and log directories. A cluster founded anew has others.</summary>
    public IReadOnlyList<Uuid> Ids { get; init; } = [];

    /// <summary>The names of the partitions and topics that the backup lacks.</summary>
    public IReadOnlyList<string> Lacks { get; init; } = [];

    /// <summary>True if one of its objects is missing or short, or is known to be damaged.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>The keys of its objects.</summary>
    public IReadOnlyList<string> Objects { get; init; } = [];

    public int TopicCount { get; init; }

    public int PartitionCount { get; init; }

    public long SizeBytes { get; init; }

    public string State => IsDamaged ? "damaged" : Lacks is [] ? "whole" : "incomplete";

    public string Summary => $"{TopicCount} topics, {PartitionCount} partitions, {SizeBytes / 1e6:0.0##} MB"
        + (Choice == "" ? "" : $", chosen by {Choice}");

    public static ListedBackup Of(string key, BackupManifest manifest)
    {
        List<Uuid> topics = [.. manifest.Partitions.Select(static it => it.TopicId).Distinct()];

        // Each restore of one backup has the same cluster id and topics, but its own directories.
        var hasOwnTopics = !RestoredIds.Has(manifest.ClusterId) || manifest.Directories is [];
        return new()
        {
            Key = key,
            ClusterId = manifest.ClusterId,
            TimeMs = manifest.TimeMs,
            Choice = manifest.Choice.Text,
            Ids = [.. hasOwnTopics ? topics : [], .. manifest.Directories],
            Lacks = [.. manifest.Lacks.Select(static it => it.Name)],
            Objects = [.. manifest.Ranges.Select(static it => it.Key).Distinct()],
            TopicCount = topics.Count,
            PartitionCount = manifest.Partitions.Count,
            SizeBytes = manifest.Ranges.Sum(static it => (long)it.SizeBytes),
        };
    }
}

/// <summary>The backups of a store, the oldest first.</summary>
/// <param name="Backups">Those whose manifests can be read.</param>
/// <param name="Unreadable">The keys of the other manifests.</param>
internal sealed record BackupList(List<ListedBackup> Backups, List<string> Unreadable);
