using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Groups;
using Testbed.Node.Requests;
using Testbed.Node.Settings;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Reads the settings of consumer groups (KIP-848) from the broker's settings and the per-group overrides.
/// </summary>
internal static class ConsumerSettings
{
    /// <summary>Returns an error message if consumer groups are disabled, otherwise null.</summary>
    public static string? Obstacle(NodeContext node) =>
        !node.Settings.Values.List("group.coordinator.rebalance.protocols").Contains("consumer")
            ? "group.coordinator.rebalance.protocols of the broker does not include 'consumer'"
        : node.Image.FeatureLevel(Features.GroupVersion) < 1
            ? "the consumer group protocol is not enabled; raise the feature group.version to 1"
        : null;

    /// <summary>
    /// Returns the supported entries of group.consumer.assignors, or the default if there are none. Other
    /// entries name Java classes, which this broker cannot load.
    /// </summary>
    public static IReadOnlyList<string> Assignors(SettingValues values)
    {
        var known = values.List("group.consumer.assignors")
            .Where(static name => Groups.Assignors.Find(name) is not null)
            .ToList();
        return known.Count > 0 ? known : [Groups.Assignors.Default];
    }

    public static ConsumerGroupConfig Of(string groupId, NodeContext node)
    {
        var own = node.Image.Configs(new ConfigResource(ConfigResourceType.Group, groupId));
        var broker = node.Values.InForce;
        return new ConsumerGroupConfig(
            Bounded("session.timeout.ms"),
            Bounded("heartbeat.interval.ms"),
            Bounded("assignment.interval.ms"));

        int Bounded(string name)
        {
            var value = own.TryGetValue($"consumer.{name}", out var given)
                ? int.Parse(given.Trim(), CultureInfo.InvariantCulture)
                : broker.Int($"group.consumer.{name}");
            var least = broker.Int($"group.consumer.min.{name}");
            return int.Clamp(value, least, int.Max(least, broker.Int($"group.consumer.max.{name}")));
        }
    }
}
