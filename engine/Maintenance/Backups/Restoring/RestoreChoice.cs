using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>The parts of a backup that a restore takes.</summary>
/// <remarks>
/// Each node reads only its own replicas, so the nodes could not agree on what is damaged. The operator
/// therefore names what to leave out, and gives each node the same names.
/// </remarks>
/// <param name="topics">The topics.</param>
/// <param name="emptied">The partitions that get no records, as in orders-3.</param>
internal sealed class RestoreChoice(TopicChoice topics, IEnumerable<string> emptied)
{
    private readonly SortedSet<string> _emptied = new(emptied, StringComparer.Ordinal);

    /// <summary>Equal choices have equal texts, and that of all is empty.</summary>
    public string Text => topics.Text + string.Concat(_emptied.Select(static it => $" 0{it}"));

    public static RestoreChoice All() => new(TopicChoice.All(), []);

    /// <summary>Returns the flags with which a restore does without these partitions.</summary>
    public static string FlagsWithout(IReadOnlyList<SavedPartition> lost)
    {
        var names = lost.Select(static it => it.Name.Topic).Distinct();
        return $"--empty-partition {string.Join(',', lost.Select(static it => it.Name))} or "
            + $"--exclude-topic {string.Join(',', names)}";
    }

    /// <summary>An emptied partition begins at its former end, so that no offset is used twice.</summary>
    public BackupManifest PartOf(BackupManifest manifest)
    {
        var chosen = manifest.Partitions.Where(it => topics.Has(it.Name.Topic)).ToList();
        var unknown = topics.Named.Concat(topics.Excluded)
            .Except(manifest.Partitions.Select(static it => it.Name.Topic))
            .Concat(_emptied.Except(chosen.Select(static it => $"{it.Name}")));
        if (unknown.FirstOrDefault() is { } name)
        {
            throw new MaintenanceException(
                StopCause.Refused, $"backup {manifest.Id} has no {name} to choose. Check the spelling");
        }
        var partitions = chosen.ConvertAll(it => _emptied.Contains($"{it.Name}")
            ? new SavedPartition(it.TopicId, it.Name) { Start = it.End, End = it.End }
            : it);
        return partitions.FindAll(static it => it.Problem is not null) is [var first, ..] lacking
            ? throw new MaintenanceException(
                StopCause.Refused,
                $"backup {manifest.Id} lacks {first.Name}: {first.Problem}. Choose another with --backup, or "
                    + $"give all nodes {FlagsWithout(lacking)}")
            : manifest with { Partitions = partitions };
    }
}
