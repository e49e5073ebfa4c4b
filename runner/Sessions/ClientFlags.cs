using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using Testbed.Runner.Serving;

namespace Testbed.Runner;

/// <summary>The flags shared by all commands that connect to a cluster.</summary>
internal sealed class ClientFlags
{
    private const string AddressSetting = "bootstrap.servers";

    private readonly Option<string> _bootstrap = new("--bootstrap-server")
    {
        Description = "Brokers for the initial connection, as a comma-separated list of host:port.",
        HelpName = "host:port",
        DefaultValueFactory = _ => BootstrapServers.Default,
        Recursive = true,    // some Kafka tools take this flag before the subcommand
    };

    private readonly Option<string?> _profile = new("--profile")
    {
        Description =
            "Takes bootstrap.servers and the client settings from ~/.config/testbed/NAME.properties. "
            + $"Without --bootstrap-server, the default is ${Profiles.Variable}.",
        HelpName = "name",
        Recursive = true,
    };

    private readonly Option<string?> _config;

    /// <param name="aliases">Older names of --command-config in the corresponding tool of Kafka.</param>
    public ClientFlags(params string[] aliases)
    {
        _config = new("--command-config", aliases)
        {
            Description = "A properties file with Kafka's client settings security.protocol, ssl.*, sasl.* "
                + "and client.id.",
            HelpName = "file",
            Recursive = true,
        };
        _bootstrap.Validators.Add(result =>
        {
            var text = result.GetValueOrDefault<string>() ?? "";
            if (!BootstrapServers.TryParse(text, out _, out var mistake))
            {
                result.AddError($"--bootstrap-server: {mistake}.");
            }
        });
    }

    public void AddTo(Command command)
    {
        command.Add(_bootstrap);
        command.Add(_config);
        command.Add(_profile);
    }

    /// <summary>
    /// Combines the profile, --command-config and the <paramref name="given"/> settings. Later ones win, and
    /// --bootstrap-server wins over the setting bootstrap.servers.
    /// </summary>
    public ClusterTarget Target(ParseResult parsed, params KeyValuePair<string, string>[] given)
    {
        var hasAddress = parsed.GetResult(_bootstrap) is { Implicit: false };
        var profile = parsed.GetValue(_profile)
            ?? (hasAddress ? null : Environment.GetEnvironmentVariable(Profiles.Variable));
        var settings = given.Reverse()
            .Concat(ClusterTarget.ReadSettings(_config.Name, parsed.GetValue(_config)))
            .Concat(ClusterTarget.ReadSettings(
                "the profile", profile is [_, ..] ? Profiles.PathOf(profile) : null))
            .DistinctBy(static one => one.Key)
            .ToDictionary(StringComparer.Ordinal);
        JaasFile.AddToClient(settings);
        var text = (hasAddress ? null : settings.GetValueOrDefault(AddressSetting))
            ?? (hasAddress || profile is not [_, ..]
                ? parsed.GetRequiredValue(_bootstrap)
                : throw new CommandException(
                    $"the profile '{profile}' lacks {AddressSetting}", ExitCode.Usage));
        return BootstrapServers.TryParse(text.Trim(), out var addresses, out var mistake)
            ? new ClusterTarget(addresses, settings)
            : throw new CommandException($"{AddressSetting}: {mistake}", ExitCode.Usage);
    }
}
