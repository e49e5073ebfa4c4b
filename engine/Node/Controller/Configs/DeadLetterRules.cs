using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>Reads and validates the config that gives a share group a dead-letter topic (KIP-1191).</summary>
internal static class DeadLetterRules
{
    public const short ShareVersion = 2;

    public const string Upgrade = "`testbed features upgrade --feature share.version=2`";

    public static string TopicConfig => Setting.ShareOverride.DeadLetterTopic.Name;

    public static bool IsEnabled(MetadataImage image) =>
        image.FeatureLevel(Features.ShareVersion) >= ShareVersion;

    /// <summary>Returns the dead-letter topic in a group's configs; empty if there is none.</summary>
    public static string TopicIn(IReadOnlyDictionary<string, string> configs) =>
        configs.GetValueOrDefault(TopicConfig, "").Trim();

    /// <summary>Returns the ids of the groups that name a dead-letter topic.</summary>
    public static IEnumerable<string> Groups(MetadataImage image) => image.AllConfigs
        .Where(static it => it.Key.Type == ConfigResourceType.Group && TopicIn(it.Value) != "")
        .Select(static it => it.Key.Name);

    /// <summary>The topic need not exist yet, and each broker checks its own prefix later.</summary>
    public static AdminError? Problem(
        MetadataImage image, ConfigResource resource, string name, string? value)
    {
        if (resource.Type != ConfigResourceType.Group || name != TopicConfig
            || value?.Trim() is not { Length: > 0 } topic)
        {
            return null;
        }
        var problem = topic.StartsWith("__", StringComparison.Ordinal)
            ? "DLQ topic name must not start with '__'"    // Kafka's words, because programs match them
            : TopicNames.Problem(topic);
        problem ??= IsEnabled(image) ? null : $"dead-letter topics are not enabled; run {Upgrade}";
        return problem is null ? null : new AdminError(ErrorCode.InvalidConfig, $"{name}: {problem}");
    }
}
