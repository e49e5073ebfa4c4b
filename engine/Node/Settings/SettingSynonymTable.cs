using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;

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
        foreach (var row in rows.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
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

/// <summary>
/// A broker setting that supplies a topic setting's default, and the factor that converts its unit (3,600,000
/// for hours to milliseconds).
/// </summary>
public sealed record SettingSynonym(string BrokerSetting, long Factor)
{
    /// <summary>Reads `name` or `name*factor`.</summary>
    internal static SettingSynonym Parse(string text)
    {
        var star = text.IndexOf('*');
        return star < 0
            ? new SettingSynonym(text, 1)
            : new SettingSynonym(text[..star], long.Parse(text[(star + 1)..], CultureInfo.InvariantCulture));
    }

    /// <summary>
    /// Converts a value to the topic setting's unit. Negative values mean "no limit" and are kept.
    /// </summary>
    internal string Convert(string value) =>
        Factor == 1 || !long.TryParse(value, CultureInfo.InvariantCulture, out var number)
            ? value
            : (number < 0 ? number : number * Factor).ToString(CultureInfo.InvariantCulture);
}
