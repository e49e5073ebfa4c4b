using System;
using System.Collections.Generic;

namespace Testbed.Node.Settings;

/// <summary>A declaration that still lacks its text.</summary>
internal sealed class SettingDraft<T>(
    List<SettingDefinition> declared, SettingDefinition definition, Func<string?, T> parse)
{
    public SettingDraft<T> AtLeast(long least) => Allows($"{least}..");

    /// <summary>Both ends are allowed.</summary>
    public SettingDraft<T> Between(long least, long most) => Allows($"{least}..{most}");

    /// <inheritdoc cref="SettingRule.Parse"/>
    public SettingDraft<T> Allows(string rule) => With(definition with { Rule = SettingRule.Parse(rule) });

    /// <summary>AlterConfigs may change the setting, so read it from the values in force.</summary>
    public SettingDraft<T> Dynamic() => With(definition with { IsDynamic = true });

    /// <summary>The setting may also have the prefix listener.name.NAME.</summary>
    public SettingDraft<T> PerListener() => With(definition with { IsPerListener = true });

    /// <summary>
    /// Below the metadata versions of Kafka 4.4, the setting is described only where it is set. A tool that
    /// copies all configs would otherwise send it to nodes that do not know it.
    /// </summary>
    public SettingDraft<T> SinceKafka44() => With(definition with { IsOfKafka44 = true });

    /// <summary>A node's setting, times the factor, is the default. Earlier calls take precedence.</summary>
    public SettingDraft<T> Inherits(string nodeSetting, long factor = 1) =>
        With(definition with { Synonyms = [.. definition.Synonyms, new(nodeSetting, factor)] });

    /// <summary>Completes the declaration with the text that DescribeConfigs returns.</summary>
    public Setting<T> Text(string text)
    {
        declared.Add(definition with { Text = text });
        return new Setting<T>(declared[^1], parse);
    }

    private SettingDraft<T> With(SettingDefinition changed) => new(declared, changed, parse);
}
