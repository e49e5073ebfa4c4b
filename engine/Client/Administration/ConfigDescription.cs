using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The settings of one resource, such as a topic or broker, in response order.</summary>
public sealed record ConfigDescription(
    string Name, ErrorCode Error, string? Message, IReadOnlyList<DescribedConfig> Entries);

/// <summary>One setting of a resource, such as a topic or broker.</summary>
/// <param name="Name">The setting's name in Kafka.</param>
/// <param name="Value">The value, or null if it is unset or sensitive.</param>
/// <param name="Source">Where the value comes from.</param>
/// <param name="IsReadOnly">True if the setting cannot be changed.</param>
/// <param name="IsSensitive">True if the broker withholds the value.</param>
public sealed record DescribedConfig(
    string Name, string? Value, DescribedConfigSource Source, bool IsReadOnly, bool IsSensitive)
{
    /// <summary>
    /// The values from all sources, highest precedence first. If the first is deleted, the second applies.
    /// </summary>
    public IReadOnlyList<DescribedConfigSynonym> Synonyms { get; init; } = [];

    public bool IsDefault => Source == DescribedConfigSource.Default;
}

/// <summary>The value of a setting from one source, with the setting's name in that source.</summary>
public readonly record struct DescribedConfigSynonym(
    string Name, string? Value, DescribedConfigSource Source);

/// <summary>
/// The source of a setting's value. Dynamic values were set at run time; static values come from the broker's
/// configuration file. The numbers are Kafka's.
/// </summary>
public enum DescribedConfigSource : sbyte
{
    Unknown = 0,
    DynamicTopic = 1,
    DynamicBroker = 2,
    DynamicDefaultBroker = 3,
    StaticBroker = 4,
    Default = 5,
    DynamicBrokerLogger = 6,
    DynamicClientMetrics = 7,
    DynamicGroup = 8,
}
