using System;
using System.Linq;
using Testbed.Node.Metadata;
using Testbed.Node.Settings;

namespace Testbed.Runner.Migration;

/// <summary>Recognizes the settings of a Kafka node that need Java code or Kerberos.</summary>
internal static class SettingObstacles
{
    public static Obstacle? Of(string place, string name, string value)
    {
        var (setting, entry) = (ListenerPrefix.Remove(name), $"{name}={value}");
        if ((setting is "sasl.enabled.mechanisms"
            || setting.StartsWith("sasl.mechanism.", StringComparison.Ordinal))
            && value.Contains("GSSAPI", StringComparison.OrdinalIgnoreCase))
        {
            return new(
                "kerberos",
                place,
                $"{entry}: Testbed has no Kerberos",
                "Move clients and nodes to SCRAM, OAUTHBEARER or client certificates. Then remove GSSAPI");
        }
        if (name == UnservedData.TieredBroker && bool.TryParse(value, out var isOn) && isOn)
        {
            return new(
                "tiered-storage",
                place,
                $"{entry}: Testbed has no tiered storage",
                "Turn it off for each topic, and then remove the setting and restart Kafka");
        }
        var problem = ProtectiveSettings.Problem(name, value)
            ?? (NamesClass(setting) && value.Split(',').Any(IsForeign)
                ? $"{entry}: Testbed cannot run Java classes"
                : null);
        var isOfMetrics = setting.EndsWith(".reporters", StringComparison.Ordinal);
        return problem is null ? null : new(
            "plugin",
            place,
            problem,
            isOfMetrics
                ? "Scrape /metrics or use OTLP instead"
                : "Make the cluster work without it under Kafka first",
            IsBlocking: !isOfMetrics);
    }

    private static bool NamesClass(string setting) => setting.Split('.')
        is [.., "class" or "classes" or "reporters" or "assignors"] or [.., "class", "name"];

    private static bool IsForeign(string className) =>
        className.Contains('.')
            && !className.TrimStart().StartsWith("org.apache.kafka.", StringComparison.Ordinal);
}
