using System.Collections.Generic;

namespace Testbed.Client;

/// <summary>One setting of a resource, such as a topic or broker.</summary>
/// <param name="Name">The setting's name in Kafka.</param>
/// <param name="Value">The value, or null if it is unset or sensitive.</param>
/// <param name="Source">Where the value comes from.</param>
/// <param name="IsReadOnly">True if the setting cannot be changed.</param>
/// <param name="IsSensitive">True if the broker withholds the value.</param>
public sealed record ConfigEntry(
    string Name, string? Value, ConfigSource Source, bool IsReadOnly, bool IsSensitive)
{
    /// <summary>
    /// The values from all sources, highest precedence first. If the first is deleted, the second applies.
    /// </summary>
    public IReadOnlyList<ConfigSynonym> Synonyms { get; init; } = [];

    public bool IsDefault => Source == ConfigSource.Default;
}
