using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Net;
using Testbed.Node.Settings;
using Testbed.Testing;

namespace Testbed.Runner.Commands;

/// <summary>The flags of `testbed test-cluster`.</summary>
internal sealed class TestClusterFlags
{
    public Option<int?> Brokers { get; } = new("--brokers")
    {
        Description =
            $"Number of brokers, 1 to {TestCluster.BrokersMax}. Three survive a killed one. Default: 1.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, TestCluster.BrokersMax),
    };

    public Option<string[]> Topics { get; } = new("--topic")
    {
        Description = "A topic that exists from the start, and after each reset. May be repeated.",
        HelpName = "name[:partitions]",
    };

    public Option<string[]> Overrides { get; } = new("--override")
    {
        Description = "A setting for all brokers, such as logging.level=INFO. May be repeated.",
        HelpName = "name=value",
    };

    public Option<int[]> Ports { get; } = new("--port")
    {
        Description = "The port of broker 1. Repeat it for the other brokers. Default: free ports.",
        HelpName = "port",
    };

    public Option<int?> RegistryPort { get; } = PortOf("--registry-port", "the schema registry");

    public Option<int?> ControlPort { get; } =
        PortOf("--control-port", "the routes that control the cluster");

    public Option<bool> IsWhileInput { get; } = new("--while-input")
    {
        Description = "For fixtures: also ends when standard input closes, and leaves Ctrl-C to the parent.",
    };

    public Option[] All => [Brokers, Topics, Overrides, Ports, RegistryPort, ControlPort, IsWhileInput];

    public int BrokersOf(ParseResult parsed) => parsed.GetValue(Brokers) ?? 1;

    public List<(string Name, int? Partitions)> TopicsOf(ParseResult parsed) =>
        [.. parsed.GetValue(Topics)!.Select(Topic)];

    public Dictionary<string, string> SettingsOf(ParseResult parsed)
    {
        var settings = new Dictionary<string, string> { [BrokerSettingTable.LoggingLevel] = "ERROR" };
        foreach (var (name, value) in parsed.GetValue(Overrides)!.Select(PropertyFlag.Split))
        {
            settings[name] = ProblemOf(name) is { } problem ? throw Mistake($"{name}: {problem}.") : value;
        }
        return settings;
    }

    /// <summary>Returns the brokers' ports, after it has checked all given ports.</summary>
    public int[] PortsOf(ParseResult parsed)
    {
        var ports = parsed.GetValue(Ports)!;
        if (ports.Length > BrokersOf(parsed) || ports.Any(static it => it is < 0 or > IPEndPoint.MaxPort))
        {
            throw Mistake($"--port takes a number up to {IPEndPoint.MaxPort}, at most once for each broker.");
        }
        int?[] all = [.. ports, parsed.GetValue(RegistryPort), parsed.GetValue(ControlPort)];
        return all.FirstOrDefault(port => port > 0 && all.Count(it => it == port) > 1) is { } twice
            ? throw Mistake($"the port {twice} is given twice.")
            : ports;
    }

    private static string? ProblemOf(string setting) => setting.Split('.', '_')[0] switch
    {
        "KAFKA" => "use the name of server.properties, such as auto.create.topics.enable",
        "sasl" or "ssl" or "listener" =>
            "a test cluster has plaintext listeners without logins; for TLS or SASL, use testbed start",
        _ => setting == BrokerSettingTable.HttpListener ? "the console is at consoleUrl" : null,
    };

    private static (string Name, int? Partitions) Topic(string text) => text.Split(':') switch
    {
        [var name] => (name, null),
        [var name, var number] when int.TryParse(number, CultureInfo.InvariantCulture, out var count)
            && count > 0 => (name, count),
        _ => throw Mistake($"the topic '{text}' must be NAME or NAME:PARTITIONS, such as orders:3."),
    };

    private static CommandException Mistake(string words) => new(words, ExitCode.Usage);

    private static Option<int?> PortOf(string flag, string subject) => new(flag)
    {
        Description = $"The port of {subject}. Default: a free port.",
        HelpName = "port",
        CustomParser = NumberFlag.Between(0, IPEndPoint.MaxPort),
    };
}
