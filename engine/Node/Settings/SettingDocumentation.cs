using System;
using System.Collections.Generic;
using System.Collections.Immutable;

namespace Testbed.Node.Settings;

/// <summary>
/// The documentation of the settings, as DescribeConfigs returns it (KIP-226). The texts are in
/// SettingTexts.txt: a line with the name of a setting, then indented lines with its text. The build embeds
/// the file as <see cref="SettingTexts"/>, because the engine reads no files.
/// </summary>
public static class SettingDocumentation
{
    private const string Indent = "  ";
    private const string OfConsumerGroup = "consumer.";
    private const string WithoutEffect = " Testbed keeps the value, but does not use it yet.";

    private static readonly ImmutableSortedDictionary<string, string> Texts = Read(SettingTexts.Text);

    /// <summary>The names of all settings that have a text, in ordinal order.</summary>
    public static IEnumerable<string> Names => Texts.Keys;

    /// <summary>Returns a setting's documentation; null for an unknown setting.</summary>
    public static string? Of(string setting)
    {
        if (!Texts.TryGetValue(setting, out var text))
        {
            return null;
        }
        var hasEffect = EffectiveSettings.Has(setting)
            || TopicSettingTable.HasEffect(setting)
            || setting.StartsWith(OfConsumerGroup, StringComparison.Ordinal);
        return hasEffect ? text : text + WithoutEffect;
    }

    private static ImmutableSortedDictionary<string, string> Read(string rows)
    {
        var texts = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var name = "";
        foreach (var row in rows.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
        {
            if (!row.StartsWith(Indent, StringComparison.Ordinal))
            {
                name = row;
                texts.Add(name, "");
                continue;
            }
            texts[name] += texts[name].Length == 0 ? row.Trim() : " " + row.Trim();
        }
        return texts.ToImmutable();
    }
}
