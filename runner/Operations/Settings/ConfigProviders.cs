using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Node.Settings;
using Testbed.Operations.Text;

namespace Testbed.Operations.Settings;

/// <summary>
/// Implements config.providers (KIP-297): replaces ${NAME:KEY} and ${NAME:PATH:KEY} in settings with the
/// value from the named provider. Supports Kafka's built-in providers for environment variables, properties
/// files and directories.
/// </summary>
internal sealed class ConfigProviders
{
    private const string Setting = "config.providers";
    private const string Package = "org.apache.kafka.common.config.provider.";
    private const string OfVariables = Package + "EnvVarConfigProvider";
    private const string OfFiles = Package + "FileConfigProvider";
    private const string OfDirectories = Package + "DirectoryConfigProvider";

    private readonly Dictionary<string, string> _given;
    private readonly IReadOnlyDictionary<string, string> _environment;
    private readonly HashSet<string> _names;

    private ConfigProviders(
        IReadOnlyList<KeyValuePair<string, string>> given, IReadOnlyDictionary<string, string> environment)
    {
        _given = new Dictionary<string, string>(given, StringComparer.Ordinal);
        _environment = environment;
        _names = [.. _given.GetValueOrDefault(Setting, "").Split(',', StringSplitOptions.TrimEntries)];
    }

    /// <summary>Built on demand, because its automaton costs a node megabytes of memory.</summary>
    private Regex Placeholder => field ??= new(
        @"\$\{(?<name>[^}:]*):(?:(?<path>[^}:]*):)?(?<key>[^}]*)\}",
        RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture);

    /// <summary>Returns the settings with all placeholders replaced and config.providers.* removed.</summary>
    /// <param name="given">The settings, with unique names.</param>
    /// <param name="environment">The environment variables of the process.</param>
    /// <exception cref="CommandException">A placeholder cannot be resolved.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Resolve(
        IReadOnlyList<KeyValuePair<string, string>> given, IReadOnlyDictionary<string, string> environment)
    {
        var providers = new ConfigProviders(given, environment);
        var others = given.Where(static one =>
            one.Key != Setting && !one.Key.StartsWith(Setting + ".", StringComparison.Ordinal));
        return
        [
            .. others.Select(one => one.Value.Contains("${", StringComparison.Ordinal)
                ? KeyValuePair.Create(one.Key, providers.Replace(one.Key, one.Value))
                : one),
        ];
    }

    /// <summary>
    /// An error quotes only the placeholder, because the rest of the value may be a secret.
    /// </summary>
    private string Replace(string setting, string value) => Placeholder.Replace(value, found =>
    {
        var (path, key) = (found.Groups["path"].Value, found.Groups["key"].Value);
        try
        {
            return Find(found.Groups["name"].Value, path, key) ?? throw new CommandException(
                $"{setting}={found.Value}: there is no {(path.Length == 0 ? "variable" : $"{path} with")} "
                    + $"{key}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"{setting}={found.Value}: {error.Message}");
        }
    });

    private string? Find(string name, string path, string key)
    {
        var type = $"{Setting}.{name}.class";
        return _names.Contains(name) ? _given.GetValueOrDefault(type) switch
        {
            OfVariables => IsAllowed(name, key) ? _environment.GetValueOrDefault(key) : null,
            OfFiles => ReadProperty(Allowed(name, path), key),
            OfDirectories => ReadValue(Path.Combine(Allowed(name, path), key)),
            var other => throw new CommandException(
                $"{type}={other}: the supported classes are {OfVariables}, {OfFiles} and {OfDirectories}"),
        }
        : throw new CommandException(
            $"nothing replaces ${{{name}:...}}: add {Setting}={name} and {type}, for example {OfVariables}");
    }

    private bool IsAllowed(string name, string variable) =>
        !_given.TryGetValue($"{Setting}.{name}.param.allowlist.pattern", out var pattern)
        || Regex.IsMatch(variable, $"^(?:{pattern})$", RegexOptions.NonBacktracking);

    /// <summary>Returns the path, or throws if it is outside the provider's allowed.paths.</summary>
    private string Allowed(string name, string path)
    {
        var parameter = $"{Setting}.{name}.param.allowed.paths";
        return !_given.TryGetValue(parameter, out var allowed)
            || allowed.Split(',', StringSplitOptions.TrimEntries).Any(folder => IsBelow(path, folder))
            ? path
            : throw new CommandException($"{path} is not below {parameter}={allowed}");
    }

    private static bool IsBelow(string path, string folder)
    {
        var end = Path.DirectorySeparatorChar;
        return (Path.GetFullPath(path) + end).StartsWith(
            Path.TrimEndingDirectorySeparator(folder) + end, StringComparison.Ordinal);
    }

    private static string ReadValue(string path)
    {
        var text = WholeInput.ReadText(path);
        return UndecodedText.InText(text) is { } mistake
            ? throw new CommandException($"{path}: {mistake}")
            : text;
    }

    private static string? ReadProperty(string path, string key) =>
        PropertiesFile.TryParse(WholeInput.ReadText(path), out var settings, out var problem)
            ? settings.Where(one => one.Key == key).Select(static one => one.Value).FirstOrDefault()
            : throw new CommandException($"{path}: {problem}");
}
