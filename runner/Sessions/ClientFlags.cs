using System.CommandLine;
using Testbed.Foundation;

namespace Testbed.Runner;

/// <summary>The flags shared by all commands that connect to a cluster.</summary>
internal sealed class ClientFlags
{
    private readonly Option<string> _bootstrap = new("--bootstrap-server")
    {
        Description = "Brokers for the initial connection, as a comma-separated list of host:port.",
        HelpName = "host:port",
        DefaultValueFactory = _ => BootstrapServers.Default,
        Recursive = true,    // some Kafka tools take this flag before the subcommand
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
    }

    public ClusterTarget Target(ParseResult parsed)
    {
        var isValid =
            BootstrapServers.TryParse(parsed.GetRequiredValue(_bootstrap), out var addresses, out _);
        Invariant.Assert(isValid);
        return new ClusterTarget(
            addresses, ClusterTarget.ReadSettings(_config.Name, parsed.GetValue(_config)));
    }
}
