using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Backups;

/// <summary>The topics that a backup or a restore has.</summary>
/// <remarks>
/// Topics whose names begin with an underscore hold the offsets, transactions and schemas of the others. So
/// they are left out only by name.
/// </remarks>
/// <param name="named">The wanted topics. With none, all are wanted.</param>
/// <param name="excluded">The topics to leave out.</param>
internal sealed class TopicChoice(IEnumerable<string> named, IEnumerable<string> excluded)
{
    public SortedSet<string> Named { get; } = new(named, StringComparer.Ordinal);

    public SortedSet<string> Excluded { get; } = new(excluded, StringComparer.Ordinal);

    /// <summary>As in "+orders -scratch". Equal choices have equal texts, and that of all is empty.</summary>
    public string Text =>
        string.Join(' ', Named.Select(static it => $"+{it}").Concat(Excluded.Select(static it => $"-{it}")));

    public static TopicChoice All() => new([], []);

    public static TopicChoice Parse(string[] words) => new(
        words.Where(static it => it.StartsWith('+')).Select(static it => it[1..]),
        words.Where(static it => it.StartsWith('-')).Select(static it => it[1..]));

    public bool Has(string topic) =>
        !Excluded.Contains(topic) && (Named.Count == 0 || Named.Contains(topic) || topic.StartsWith('_'));
}
