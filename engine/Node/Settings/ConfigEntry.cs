using System.Collections.Generic;

namespace Testbed.Node.Settings;

/// <summary>One entry of DescribeConfigs: a setting's effective value, its source and its synonyms.</summary>
public sealed record ConfigEntry(
    string Name,
    string? Value,
    ConfigSource Source,
    SettingType Type,
    bool IsReadOnly,
    bool IsSensitive,
    IReadOnlyList<ConfigSynonym> Synonyms);
