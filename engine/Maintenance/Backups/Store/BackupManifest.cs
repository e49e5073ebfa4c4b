using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>One backup. Backups share the objects that they have in common.</summary>
/// <param name="ClusterId">The cluster that was backed up.</param>
/// <param name="TimeMs">The time of the cut.</param>
/// <param name="Metadata">The snapshot of the metadata.</param>
/// <param name="Partitions">The partitions of the chosen topics, also those that the backup lacks.</param>
internal sealed record BackupManifest(
    string ClusterId, long TimeMs, StoredRange Metadata, IReadOnlyList<SavedPartition> Partitions)
{
    public TopicChoice Choice { get; init; } = TopicChoice.All();

    /// <summary>The ids of the brokers' log directories.</summary>
    public IReadOnlyList<Uuid> Directories { get; init; } = [];

    /// <summary>The incarnation ids of the brokers' processes that have answered at the cut.</summary>
    public IReadOnlyList<Uuid> Processes { get; init; } = [];

    /// <summary>The settings of topics that came from a broker, and so are not in the metadata.</summary>
    public IReadOnlyList<InheritedSetting> Settings { get; init; } = [];

    /// <summary>The backup's name, such as 20270106T063000.123Z.</summary>
    public string Id => IdOf(TimeMs);

    public IEnumerable<StoredRange> Ranges =>
        Partitions.SelectMany(static it => it.Pieces).Select(static it => it.Range).Prepend(Metadata);

    /// <summary>The partitions that could not be read, and the named topics that did not exist.</summary>
    public IEnumerable<(string Name, string Reason)> Lacks =>
        Partitions.Where(static it => it.Problem is not null).Select(static it => ($"{it.Name}", it.Problem!))
            .Concat(Choice.Named.Except(Partitions.Select(static it => it.Name.Topic), StringComparer.Ordinal)
                .Select(static it => (it, "the cluster has no such topic")));

    public static string IdOf(long timeMs) => DateTimeOffset.FromUnixTimeMilliseconds(timeMs)
        .ToString("yyyyMMdd'T'HHmmss.fff'Z'", CultureInfo.InvariantCulture);
}

/// <summary>A topic's setting, with its name and value for a topic.</summary>
internal sealed record InheritedSetting(string Topic, string Name, string Value);
