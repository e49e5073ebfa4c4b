using System;
using System.Linq;

namespace Testbed.Node.Settings;

/// <summary>
/// Detects security and policy settings that Testbed does not implement yet. A node with such a setting
/// refuses to start, because ignoring it would allow operations that the operator has forbidden.
/// </summary>
public static class ProtectiveSettings
{
    private const string DefaultPrincipals =
        "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder";

    /// <summary>Returns an error message if the value requests such a restriction; otherwise null.</summary>
    /// <param name="name">The setting's name.</param>
    /// <param name="value">The trimmed value.</param>
    public static string? Problem(string name, string value) =>
        Consequence(WithoutListener(name), value) is { } consequence
            ? $"{name}={value}: Testbed does not have this yet, so {consequence}; "
                + "take the setting out if that is acceptable"
            : null;

    private static string WithoutListener(string name) =>
        name.Split('.', 4) is ["listener", "name", _, var setting] ? setting : name;

    private static string? Consequence(string name, string value) => name switch
    {
        _ when value.Length == 0 => null,
        "authorizer.class.name" => "every client could read, write and delete everything",
        "create.topic.policy.class.name" => "topics would be created against the policy",
        "alter.config.policy.class.name" => "settings would be changed against the policy",
        "client.quota.callback.class" => "clients would not be limited by these quotas",
        "principal.builder.class" when value != DefaultPrincipals =>
            "clients would not be identified by this class",
        "security.inter.broker.protocol" when value != "PLAINTEXT" =>
            "brokers would talk to each other without encryption or passwords",
        "max.connections" or "max.connections.per.ip" when value == "0" =>
            "clients of all addresses could connect",
        "max.connections.per.ip.overrides" when value.Split(',').Any(IsForbidden) =>
            "clients of these addresses could connect",
        _ => null,
    };

    /// <summary>Whether the entry is ADDRESS:0, which blocks all connections from the address.</summary>
    private static bool IsForbidden(string entry) => entry.Trim().EndsWith(":0", StringComparison.Ordinal);
}
