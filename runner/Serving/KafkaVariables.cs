using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Testbed.Runner.Serving;

/// <summary>
/// Reads settings from the environment variables of Kafka's container images, so KAFKA_LOG_DIRS sets
/// log.dirs. In a name, `_` means a dot, `__` an underscore and `___` a dash. CLUSTER_ID is the cluster id
/// with which directories are formatted.
/// </summary>
public static class KafkaVariables
{
    private const string Prefix = "KAFKA_";
    private const string Listeners = "listeners";
    private const string Advertised = "advertised.listeners";

    /// <summary>Variables that configure the images' start scripts and are not broker settings.</summary>
    private static ImmutableArray<string> OfScripts { get; } =
    [
        "KAFKA_VERSION", "KAFKA_HOME", "KAFKA_OPTS", "KAFKA_HEAP_OPTS", "KAFKA_GC_LOG_OPTS",
        "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_JMX_OPTS", "KAFKA_JMX_PORT", "KAFKA_JMX_HOSTNAME",
        "KAFKA_LOG4J_OPTS", "KAFKA_LOG4J_ROOT_LOGLEVEL", "KAFKA_LOG4J_LOGGERS", "KAFKA_TOOLS_LOG4J_LOGLEVEL",
    ];

    /// <summary>
    /// Returns true if KAFKA_PROCESS_ROLES or KAFKA_ZOOKEEPER_CONNECT is set. Otherwise the KAFKA_ variables
    /// may be meant for other programs and must not configure the broker.
    /// </summary>
    public static bool AreForNode(IReadOnlyDictionary<string, string> environment) =>
        environment.ContainsKey("KAFKA_PROCESS_ROLES") || environment.ContainsKey("KAFKA_ZOOKEEPER_CONNECT");

    public static IReadOnlyList<KeyValuePair<string, string>> Read(
        IReadOnlyDictionary<string, string> environment)
    {
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in environment)
        {
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && !OfScripts.Contains(name))
            {
                settings[SettingOf(name)] = value;
            }
        }
        if (environment.GetValueOrDefault("KAFKA_LOG4J_ROOT_LOGLEVEL")?.Trim().ToUpperInvariant()
            is "TRACE" or "DEBUG" or "INFO" or "WARN" or "ERROR" or "FATAL" && AreForNode(environment))
        {
            settings.TryAdd("logging.level", environment["KAFKA_LOG4J_ROOT_LOGLEVEL"].ToUpperInvariant());
        }
        if (environment.TryGetValue("CLUSTER_ID", out var cluster))
        {
            settings["cluster.id"] = cluster;
        }
        if (!settings.ContainsKey(Listeners) && settings.TryGetValue(Advertised, out var advertised))
        {
            settings[Listeners] = OnEveryAddress(advertised);
        }
        return [.. settings];
    }

    /// <summary>
    /// Derives the default listeners as Kafka's container images do: the advertised ports on all interfaces.
    /// </summary>
    private static string OnEveryAddress(string advertised) =>
        Regex.Replace(advertised, "://[^:]*:", "://0.0.0.0:", RegexOptions.NonBacktracking);

    private static string SettingOf(string variable) => variable[Prefix.Length..].ToLowerInvariant()
        .Replace("___", "-", StringComparison.Ordinal)
        .Replace("__", "\n", StringComparison.Ordinal)
        .Replace('_', '.')
        .Replace('\n', '_');
}
