using System;
using System.Linq;

namespace Testbed.Node.Settings;

/// <summary>
/// Tells what a cluster loses through a setting that Testbed accepts but cannot apply. A node starts with a
/// warning, and `testbed migrate check` blocks. See <see cref="ProtectiveSettings"/> for refused settings.
/// </summary>
internal static class LostEffects
{
    private const string OwnLogins = "the node's own logins use only the credentials in its settings";

    /// <summary>Returns null if the setting has its effect, or only tunes Kafka's implementation.</summary>
    public static string? Problem(string name, string value) =>
        LossOf(ListenerPrefix.Remove(name), value.Trim()) is { } loss
            ? $"{name}={value.Trim()} has no effect in Testbed: {loss}"
            : null;

    /// <summary>Whether this is the name of a Java class that does not come with Kafka.</summary>
    public static bool IsForeign(string className) =>
        className.Contains('.')
        && !className.TrimStart().StartsWith("org.apache.kafka.", StringComparison.Ordinal);

    private static string? LossOf(string name, string value) => name switch
    {
        _ when value.Length == 0 => null,
        "remote.log.storage.system.enable" when IsOn(value) =>
            "the records that Kafka's plugins have stored cannot be read; remote.log.storage.url turns on "
            + "Testbed's own tiered storage",
        "transaction.two.phase.commit.enable" when IsOn(value) =>
            "producers that ask for a two-phase commit are refused",
        "sasl.oauthbearer.assertion.file" or "sasl.oauthbearer.assertion.private.key.file" =>
            "the node cannot exchange an assertion for the token of its own logins",
        "sasl.oauthbearer.jwt.retriever.class" or "sasl.login.class" or "sasl.client.callback.handler.class"
            when IsForeign(value) => OwnLogins,
        "group.consumer.assignors" or "group.share.assignors" or "group.streams.assignors"
            when value.Split(',').Any(IsForeign) => "only the built-in assignors assign partitions",
        "group.streams.topology.description.plugin.class" => "no topology descriptions are stored",
        _ => null,
    };

    private static bool IsOn(string value) => bool.TryParse(value, out var isOn) && isOn;
}
