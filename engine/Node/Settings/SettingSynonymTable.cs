using System;
using System.Collections.Generic;
using System.Collections.Immutable;

namespace Testbed.Node.Settings;

/// <summary>
/// Maps topic settings to the broker settings that supply their defaults. Each row has the form
/// `topic-setting broker-setting,broker-setting*factor`.
/// </summary>
internal sealed class SettingSynonymTable
{
    private readonly ImmutableSortedDictionary<string, IReadOnlyList<SettingSynonym>> _byTopicSetting;

    public SettingSynonymTable(string rows)
    {
        var byTopicSetting = ImmutableSortedDictionary
            .CreateBuilder<string, IReadOnlyList<SettingSynonym>>(StringComparer.Ordinal);
        foreach (var row in rows.Split('\n'))
        {
            var columns = row.Split(' ');
            byTopicSetting.Add(columns[0], Array.ConvertAll(columns[1].Split(','), SettingSynonym.Parse));
        }
        _byTopicSetting = byTopicSetting.ToImmutable();
    }

    /// <summary>Returns the broker settings in order of precedence; empty if there are none.</summary>
    public IReadOnlyList<SettingSynonym> Of(string topicSetting) =>
        _byTopicSetting.TryGetValue(topicSetting, out var synonyms) ? synonyms : [];
}
