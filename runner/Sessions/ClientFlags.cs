using System.Collections.Generic;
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

    public ClientFlags()
    {
        _bootstrap.Validators.Add(result =>
        {
            var text = result.GetValueOrDefault<string>() ?? "";
            if (!BootstrapServers.TryParse(text, out _, out var mistake))
            {
                result.AddError($"--bootstrap-server: {mistake}.");
            }
        });
    }

    public void AddTo(Command command) => command.Add(_bootstrap);

    public IReadOnlyList<NetworkAddress> Bootstrap(ParseResult parsed)
    {
        var isValid =
            BootstrapServers.TryParse(parsed.GetRequiredValue(_bootstrap), out var addresses, out _);
        Invariant.Assert(isValid);
        return addresses;
    }
}
