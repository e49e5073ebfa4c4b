using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Net;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Testing;

namespace Testbed.Runner.Commands.Nodes;

/// <summary>The flags of `testbed test-cluster`.</summary>
internal sealed class TestClusterFlags
{
    private const string InEnvironment = "--flags-in-environment";

    public Option<int?> Brokers { get; } = new("--brokers")
    {
        Description =
            $"Number of brokers, 1 to {OptionChecks.BrokersMax}. Three survive a killed one. Default: 1.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(1, OptionChecks.BrokersMax),
    };

    public Option<int?> FirstBrokerId { get; } = new("--first-broker-id")
    {
        Description = "The id of the first broker. The others have the following ids. Default: 1.",
        HelpName = "id",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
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
        Description = "The port of the first broker. Repeat it for the others. Default: free ports.",
        HelpName = "port",
    };

    public Option<int?> RegistryPort { get; } = PortOf("--registry-port", "the schema registry");

    public Option<int?> ControlPort { get; } =
        PortOf("--control-port", "the routes that control the cluster");

    public Option<string?> Sasl { get; } = new("--sasl")
    {
        Description = "Clients must log in. The brokers accept PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512, and "
            + "the printed clientConfig uses this one.",
        HelpName = "mechanism",
    };

    public Option<string[]> Users { get; } = new("--user")
    {
        Description = "A user for --sasl. May be repeated. Default: test, with a generated password.",
        HelpName = "name=password",
    };

    public Option<bool> Tls { get; } = new("--tls")
    {
        Description = "Clients must use TLS. The printed clientConfig names the generated CA file.",
    };

    public Option<string?> ContainerHost { get; } = new("--container-host")
    {
        Description = "The name under which containers reach this machine, such as host.docker.internal. "
            + "Opens second ports of the brokers and the registry at that address.",
        HelpName = "host",
    };

    public Option<bool> SyncTopicCreation { get; } = new("--sync-topic-creation")
    {
        Description = "A Metadata request that creates a topic waits for it, so that KafkaJS can subscribe "
            + "to a topic that does not exist yet.",
    };

    public Option<bool> CleanEachTest { get; } = new("--clean-each-test")
    {
        Description = "POST /begin-test deletes all records, and the groups without members.",
    };

    public Option<bool> KeepData { get; } = new("--keep-data")
    {
        Description = "POST /report copies the brokers' files to a folder that stays.",
    };

    public Option<bool> IsWhileInput { get; } = new("--while-input")
    {
        Description = "For fixtures: also ends when standard input closes, and leaves Ctrl-C to the parent.",
    };

    public Option[] All =>
    [
        Brokers, FirstBrokerId, Topics, Overrides, Ports, RegistryPort, ControlPort, Sasl, Users, Tls,
        ContainerHost, SyncTopicCreation, CleanEachTest, KeepData, IsWhileInput,
    ];

    /// <summary>
    /// The fixtures pass their flags in a variable, with a unit separator between them. The flags may have
    /// passwords, and each user of the machine can read command lines.
    /// </summary>
    public static string[] WithThoseOfFixture(string[] args)
    {
        var flags = Environment.GetEnvironmentVariable("TESTBED_CLUSTER_FLAGS") ?? "";
        return args is [TestClusterCommand.Name, .., InEnvironment]
            ? [.. args[..^1], .. flags.Split('\x1f', StringSplitOptions.RemoveEmptyEntries)]
            : args;
    }

    /// <exception cref="CommandException">The flags have a mistake.</exception>
    public TestClusterOptions OptionsOf(ParseResult parsed)
    {
        var options = new TestClusterOptions
        {
            Brokers = parsed.GetValue(Brokers) ?? 1,
            FirstBrokerId = parsed.GetValue(FirstBrokerId) ?? 1,
            Topics = parsed.GetValue(Topics)!,
            Settings = SettingsOf(parsed.GetValue(Overrides)!),
            Ports = parsed.GetValue(Ports)!,
            RegistryPort = parsed.GetValue(RegistryPort) ?? 0,
            Sasl = parsed.GetValue(Sasl) is { } name ? MechanismOf(name) : null,
            Users = UsersOf(parsed.GetValue(Users)!),
            Tls = parsed.GetValue(Tls),
            ContainerHost = parsed.GetValue(ContainerHost),
            SyncTopicCreation = parsed.GetValue(SyncTopicCreation),
            CleanEachTest = parsed.GetValue(CleanEachTest),
            KeepData = parsed.GetValue(KeepData),
        };
        if (parsed.GetValue(ControlPort) is > 0 and { } port
            && options.Ports.Append(options.RegistryPort).Contains(port))
        {
            throw Mistake($"the port {port} is given twice.");
        }
        return OptionChecks.ProblemOf(options) is { } problem ? throw Mistake(problem) : options;
    }

    private static Dictionary<string, string> SettingsOf(string[] overrides)
    {
        var settings = new Dictionary<string, string> { [BrokerSettingTable.LoggingLevel] = "ERROR" };
        foreach (var (name, value) in overrides.Select(PropertyFlag.Split))
        {
            settings[name] = ProblemOf(name) is { } problem ? throw Mistake($"{name}: {problem}.") : value;
        }
        return settings;
    }

    private static string? ProblemOf(string setting) =>
        setting.Split('.', '_')[0] == "KAFKA"
            ? "use the name of server.properties, such as auto.create.topics.enable"
            : setting == BrokerSettingTable.HttpListener ? "the console is at consoleUrl" : null;

    private static TestSasl MechanismOf(string name)
    {
        var all = Enum.GetValues<TestSasl>().ToDictionary(TestAccess.NameOf);
        return all.TryGetValue(name.ToUpperInvariant(), out var mechanism)
            ? mechanism
            : throw Mistake($"the SASL mechanism must be {string.Join(" or ", all.Keys)}, but is '{name}'.");
    }

    private static Dictionary<string, string> UsersOf(string[] given)
    {
        var users = new Dictionary<string, string>();
        foreach (var user in given)
        {
            if (user.Split('=', 2) is not [var name, var password] || !users.TryAdd(name, password))
            {
                throw Mistake("give each user once, as NAME=PASSWORD.");
            }
        }
        return users;
    }

    private static CommandException Mistake(string words) => new(words, ExitCode.Usage);

    private static Option<int?> PortOf(string flag, string subject) => new(flag)
    {
        Description = $"The port of {subject}. Default: a free port.",
        HelpName = "port",
        CustomParser = NumberFlag.Between(0, IPEndPoint.MaxPort),
    };
}
