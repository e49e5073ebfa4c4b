using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Settings;
using Testbed.Operations.Text;

namespace Testbed.Runner.Commands.Nodes;

/// <summary>
/// Reads settings from the environment variables of Kafka's container images, so KAFKA_LOG_DIRS sets
/// log.dirs. In a name, `_` means a dot, `__` an underscore and `___` a dash. CLUSTER_ID is the cluster id
/// with which directories are formatted.
/// </summary>
internal static class KafkaVariables
{
    private const string Prefix = "KAFKA_";
    private const string Listeners = "listeners";
    private const string Advertised = "advertised.listeners";
    private const string Secrets = "/etc/kafka/secrets";

    /// <summary>Set only in Testbed's image. It names the place for a mounted server.properties.</summary>
    private const string ImageConfig = "TESTBED_IMAGE_CONFIG";

    /// <summary>Variables that configure the images' start scripts and are not broker settings.</summary>
    private static ImmutableArray<string> OfScripts { get; } =
    [
        "KAFKA_VERSION", "KAFKA_HOME", "KAFKA_OPTS", "KAFKA_HEAP_OPTS", "KAFKA_GC_LOG_OPTS",
        "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_JMX_OPTS", "KAFKA_JMX_PORT", "KAFKA_JMX_HOSTNAME",
        "KAFKA_LOG4J_OPTS", "KAFKA_LOG4J_ROOT_LOGLEVEL", "KAFKA_LOG4J_LOGGERS", "KAFKA_TOOLS_LOG4J_LOGLEVEL",
    ];

    /// <summary>
    /// Returns true in the image, or if KAFKA_PROCESS_ROLES or KAFKA_ZOOKEEPER_CONNECT is set, also in
    /// Bitnami's form. Otherwise the KAFKA_ variables may be meant for other programs.
    /// </summary>
    public static bool AreForNode(IReadOnlyDictionary<string, string> environment) =>
        environment.ContainsKey("KAFKA_PROCESS_ROLES") || environment.ContainsKey("KAFKA_ZOOKEEPER_CONNECT")
        || environment.ContainsKey("KAFKA_CFG_PROCESS_ROLES")
        || environment.ContainsKey("KAFKA_CFG_ZOOKEEPER_CONNECT") || IsImage(environment);

    internal static bool IsImage(IReadOnlyDictionary<string, string> environment) =>
        environment.ContainsKey(ImageConfig);

    /// <summary>Returns the server.properties that is mounted into the image, or null.</summary>
    public static string? MountedFile(IReadOnlyDictionary<string, string> environment) =>
        environment.GetValueOrDefault(ImageConfig) is [_, ..] file
            ? BitnamiVariables.ConfigFolders.Select(static folder => $"{folder}/server.properties")
                .Prepend(file).FirstOrDefault(static path => !IsAbsent(path))
            : null;

    /// <summary>Returns the variables' settings, completed by the mounted file and the defaults.</summary>
    /// <exception cref="CommandException">A file cannot be read.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> ReadForNode(
        IReadOnlyDictionary<string, string> environment)
    {
        var settings = Read(environment, out var isOfBitnami);
        ReadSecrets(settings);
        if (MountedFile(environment) is { } file)
        {
            foreach (var (name, value) in PropertiesFile.Read("the mounted file", file))
            {
                settings.TryAdd(name, value);
            }
        }
        if (IsImage(environment))
        {
            AddImageDefaults(settings);
        }
        if (!settings.ContainsKey(Listeners) && settings.TryGetValue(Advertised, out var advertised))
        {
            settings[Listeners] = OnEveryAddress(advertised);
        }
        if (isOfBitnami || settings.ContainsKey("tls.client.auth"))
        {
            var options = environment.GetValueOrDefault("KAFKA_OPTS", "");
            BitnamiVariables.Secure(settings, options.Contains("login.config=", StringComparison.Ordinal));
        }
        return [.. settings];
    }

    public static IReadOnlyList<KeyValuePair<string, string>> Read(
        IReadOnlyDictionary<string, string> environment) => [.. Read(environment, out _)];

    private static SortedDictionary<string, string> Read(
        IReadOnlyDictionary<string, string> environment, out bool isOfBitnami)
    {
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in environment)
        {
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && !OfScripts.Contains(name)
                && (name, value) is not ("KAFKA_LISTENERS" or "KAFKA_ADVERTISED_LISTENERS", ""))
            {
                settings[SettingOf(name)] = JoinLines(value);
            }
        }
        if (environment.GetValueOrDefault("KAFKA_LOG4J_ROOT_LOGLEVEL")?.Trim().ToUpperInvariant()
            is "TRACE" or "DEBUG" or "INFO" or "WARN" or "ERROR" or "FATAL" && AreForNode(environment))
        {
            settings.TryAdd("logging.level", environment["KAFKA_LOG4J_ROOT_LOGLEVEL"].ToUpperInvariant());
        }
        if (environment.TryGetValue("CLUSTER_ID", out var cluster) && cluster.Length > 0)
        {
            settings["cluster.id"] = cluster;
        }
        isOfBitnami = BitnamiVariables.TryApply(settings, environment);
        return settings;
    }

    /// <summary>The images paste values into a properties file, where a backslash continues a line.</summary>
    private static string JoinLines(string value) => string.Concat(
        value.Split(["\\\r\n", "\\\n"], StringSplitOptions.None)
            .Select(static (line, index) => index == 0 ? line : line.TrimStart(' ', '\t')));

    /// <summary>False in an unreadable folder, because the file may hold security settings.</summary>
    private static bool IsAbsent(string file)
    {
        try
        {
            _ = File.GetAttributes(file);
            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error is FileNotFoundException or DirectoryNotFoundException;
        }
    }

    private static void AddImageDefaults(SortedDictionary<string, string> settings)
    {
        settings.TryAdd("process.roles", "broker,controller");
        if (!settings.ContainsKey("log.dir"))
        {
            // Data outside the volume of a file for Bitnami's image would vanish with the container.
            var isOnVolume = Directory.Exists("/bitnami") && IsAbsent("/var/lib/kafka/data/meta.properties");
            settings.TryAdd("log.dirs", isOnVolume ? "/bitnami/kafka/data" : "/var/lib/kafka/data");
        }
        if (!settings.ContainsKey(Listeners))
        {
            settings.TryAdd(Advertised, "PLAINTEXT://localhost:9092");
        }
    }

    /// <summary>Resolves KAFKA_SSL_*_FILENAME and KAFKA_SSL_*_CREDENTIALS, which name files.</summary>
    private static void ReadSecrets(SortedDictionary<string, string> settings)
    {
        foreach (var store in (string[])["keystore", "truststore"])
        {
            if (settings.Remove($"ssl.{store}.filename", out var name))
            {
                settings[$"ssl.{store}.location"] = Path.Combine(Secrets, name);
            }
        }
        foreach (var owner in (string[])["keystore", "truststore", "key"])
        {
            if (settings.Remove($"ssl.{owner}.credentials", out var name))
            {
                settings[$"ssl.{owner}.password"] = ReadPassword(owner, name);
            }
        }
    }

    private static string ReadPassword(string owner, string name)
    {
        try
        {
            var path = Path.Combine(Secrets, name);
            var text = WholeInput.ReadText(path).TrimEnd('\r', '\n');
            return UndecodedText.InText(text) is { } mistake
                ? throw new CommandException($"{path}: {mistake}")
                : text;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The message omits the name, because a user may have given the password in its place.
            throw new CommandException($"KAFKA_SSL_{owner.ToUpperInvariant()}_CREDENTIALS must name a file "
                + $"in {Secrets} that contains the password, and that this user may read");
        }
    }

    /// <summary>
    /// Derives the default listeners as Kafka's container images do: the advertised ports on all interfaces.
    /// </summary>
    private static string OnEveryAddress(string advertised) =>
        Regex.Replace(
            Regex.Replace(advertised, @"://[^:\[]*:", "://0.0.0.0:", RegexOptions.NonBacktracking),
            @"://\[[^\]]*\]:",
            "://[::]:",
            RegexOptions.NonBacktracking);

    private static string SettingOf(string variable) => variable[Prefix.Length..].ToLowerInvariant()
        .Replace("___", "-", StringComparison.Ordinal)
        .Replace("__", "\n", StringComparison.Ordinal)
        .Replace('_', '.')
        .Replace('\n', '_');
}
