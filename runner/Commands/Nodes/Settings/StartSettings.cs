using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Linq;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Settings;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Nodes;

/// <summary>
/// Collects the settings of `testbed start` from the first available source: the file, the KAFKA_ environment
/// variables, or quick-start defaults. Then applies --override. Values are not trimmed here, because the
/// settings reader trims them where Kafka does.
/// </summary>
/// <param name="file">The path of server.properties, or null.</param>
/// <param name="overrides">The --override values, each as name=value.</param>
/// <param name="environment">The environment variables; empty for a child of `testbed cluster`.</param>
internal sealed class StartSettings(
    string? file, IReadOnlyList<string> overrides, IReadOnlyDictionary<string, string> environment)
{
    private static readonly KeyValuePair<string, string>[] QuickStart =
    [
        new("node.id", "1"),
        new("listeners", "PLAINTEXT://127.0.0.1:9092"),
        new("log.dirs", "./data"),
        new("group.initial.rebalance.delay.ms", "0"),    // do not wait for more group members
    ];

    /// <summary>
    /// Tells the user whether KAFKA_ variables were used or ignored; null if no notice is needed.
    /// </summary>
    public string? Notice { get; private set; }

    /// <summary>
    /// The flags of `testbed format` for new log directories: the variable STORAGE_FORMAT_ARGS, which Kafka's
    /// container image passes to kafka-storage.sh, plus the overrides. Empty if that variable is unset, or if
    /// the settings do not come from the KAFKA_ variables.
    /// </summary>
    public IReadOnlyList<string> FormatFlags =>
        AreVariables
            && environment.TryGetValue("STORAGE_FORMAT_ARGS", out var flags)
            && flags.Split(' ', StringSplitOptions.RemoveEmptyEntries) is { Length: > 0 } given
                ? [.. given, .. overrides.SelectMany(static one => new[] { "--override", one })]
                : [];

    /// <summary>Whether the settings come from the KAFKA_ variables.</summary>
    public bool AreVariables => file is null && KafkaVariables.AreForNode(environment);

    internal string? FilePath => file;

    /// <summary>Collects the settings, with unique names. Returns false with a message on failure.</summary>
    public bool TryCollect(
        [NotNullWhen(true)] out IReadOnlyList<KeyValuePair<string, string>>? settings,
        [NotNullWhen(false)] out string? problem)
    {
        settings = null;
        try
        {
            var given = Override(file is null ? WithoutFile() : WithFile(file));
            settings = JaasFile.AddTo(ConfigProviders.Resolve(given, environment), environment);
            settings = [.. settings.Select(HostOverrides.Resolve)];
            problem = null;
            return true;
        }
        catch (CommandException mistake)
        {
            problem = mistake.Message;
            return false;
        }
    }

    public void PrintNotice(Output output)
    {
        if (Notice is not null)
        {
            output.Error.WriteLine(Notice);
        }
    }

    private static string NotRead(int count, string reason) => count == 1
        ? $"1 setting in a KAFKA_ variable of the environment is not read, because {reason}"
        : $"{count} settings in KAFKA_ variables of the environment are not read, because {reason}";

    private IReadOnlyList<KeyValuePair<string, string>> WithoutFile()
    {
        var variables = KafkaVariables.Read(environment);
        if (!KafkaVariables.AreForNode(environment))
        {
            Notice = variables.Count == 0 ? null
                : NotRead(variables.Count, "KAFKA_PROCESS_ROLES is not set");
            // Keep settings such as authorizer.class.name, so that the node does not run without the
            // protection that the user expects.
            var protective = variables.Where(static one =>
                ProtectiveSettings.Restricts(one.Key, one.Value.Trim())).ToList();
            return protective.Count == 0 ? QuickStart : [.. QuickStart, .. protective];
        }
        Notice = $"{variables.Count} {(variables.Count == 1 ? "setting is" : "settings are")} read from the "
            + "KAFKA_ variables of the environment, as Kafka's container image does; --config turns that off"
            + (KafkaVariables.MountedFile(environment) is { } mounted ? $". {mounted} is read too" : "");
        return KafkaVariables.ReadForNode(environment);
    }

    /// <summary>
    /// Reads only the file, as kafka-server-start.sh does. Sets a notice about ignored variables, because in
    /// Kafka's container image they override a mounted file and users may expect that here.
    /// </summary>
    private IReadOnlyList<KeyValuePair<string, string>> WithFile(string file)
    {
        var ignored = KafkaVariables.Read(environment);
        Notice = !KafkaVariables.AreForNode(environment) || ignored.Count == 0 ? null
            : NotRead(ignored.Count, "--config names a file; use --override");
        var settings = PropertiesFile.Read("--config", file);
        var given = Override(settings).ToDictionary();
        var lost = ignored.FirstOrDefault(
            one => BitnamiVariables.Protects(one.Key, one.Value) && !given.ContainsKey(one.Key));
        if (lost.Key is not null && KafkaVariables.IsImage(environment))
        {
            throw new CommandException($"a KAFKA_ variable sets {lost.Key}, but --config turns the "
                + $"variables off. Move the setting into {file}");
        }
        return given.Count > 0
            ? settings
            : throw new CommandException($"{file} has no settings. For the defaults, leave out --config");
    }

    private List<KeyValuePair<string, string>> Override(IReadOnlyList<KeyValuePair<string, string>> given)
    {
        var collected = given.ToList();
        foreach (var text in overrides)
        {
            var equals = text.IndexOf('=');
            if (equals <= 0)
            {
                throw new CommandException($"--override {SecretArguments.Cut(text)}: give name=value");
            }
            var name = text[..equals].Trim();
            collected.RemoveAll(entry => entry.Key == name
                || (name == "broker.id" && entry.Key == "node.id" && ReferenceEquals(given, QuickStart)));
            collected.Add(new KeyValuePair<string, string>(name, text[(equals + 1)..]));
        }
        return collected;
    }
}
