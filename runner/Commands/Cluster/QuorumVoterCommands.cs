using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>
/// `testbed quorum add-controller` and `remove-controller`: change the voters of a dynamic quorum (KIP-853).
/// Unlike Kafka's tool they run on any machine, because the quorum knows the directory ids.
/// </summary>
internal sealed class QuorumVoterCommands(ClientFlags client, Output output)
{
    private const long TimeoutMs = ClientSession.ChangeTimeoutMs;

    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<int?> _id = new("--controller-id", "-i")
    {
        Description = "The controller's node id.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    private readonly Option<string?> _listener = new("--listener")
    {
        Description = "The controller's advertised listener, such as CONTROLLER://host4:9093.",
        HelpName = "name://host:port",
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Changes nothing." };

    private readonly Option<string?> _directory = new("--controller-directory-id", "-d")
    {
        Description = "Removes the voter only if it has this directory id.",
        HelpName = "id",
    };

    private readonly Option<bool> _unregister =
        new("--unregister") { Description = "Then also removes the controller's registration." };

    public Command Add()
    {
        var command = new Command(
            "add-controller",
            "Makes a running controller a voter. --command-config with its own file replaces both flags.")
        {
            _id, _listener, _dryRun, _json,
        };
        command.SetAction((parsed, cancel) => Run(parsed, isAdded: true, cancel));
        return command;
    }

    public Command Remove()
    {
        _id.Required = true;
        var command = new Command("remove-controller", "Removes a controller from the voters.")
        {
            _id, _directory, _unregister, _dryRun, _json,
        };
        command.SetAction((parsed, cancel) => Run(parsed, isAdded: false, cancel));
        return command;
    }

    private async Task Run(ParseResult parsed, bool isAdded, CancellationToken cancel)
    {
        var target = client.Target(
            parsed, it => ClientFlags.IsOfClient(it) || BrokerSettingTable.Table.TryGet(it, out _), []);
        var id = new NodeId(parsed.GetValue(_id) ?? (target.Settings.TryGetValue("node.id", out var own)
            ? new ClientSetting("node.id", own.Trim()).Number(0)
            : throw new CommandException("give --controller-id, or node.id in a file", ExitCode.Usage)));
        var listener = !isAdded ? null
            : (parsed.GetValue(_listener) is { } text ? Listener.TryParse(text) : ListenerIn(target.Settings))
                ?? throw new CommandException("--listener: give NAME://host:port", ExitCode.Usage);
        await using var session = new ClientSession(await ControllerLookup.Resolve(target, cancel));
        var quorum =
            await session.Query(static it => it.DescribeQuorum(ClientSession.QueryTimeoutMs), cancel);
        var replica = (isAdded ? quorum.Observers : quorum.Voters).Where(it => it.Id == id)
            .MaxBy(static it => it.LastFetchMs)
            ?? throw new CommandException(
                !isAdded ? $"node {id} is not a voter. testbed quorum describe lists them"
                : quorum.Voters.Any(it => it.Id == id) ? $"controller {id} is already a voter"
                : $"controller {id} does not follow the quorum. Start it first");
        if (!isAdded && parsed.GetValue(_directory) is { } directory && directory != $"{replica.Directory}")
        {
            throw new CommandException($"voter {id} has directory id {replica.Directory}, not {directory}");
        }
        var unregisters = !isAdded && parsed.GetValue(_unregister);
        if (unregisters)
        {
            await UnregisterControllerCommand.ThrowIfUnsupported(session, cancel);
        }
        if (parsed.GetValue(_dryRun))
        {
            await output.Error.WriteLineAsync(
                $"DRY RUN: controller {id} would be {(isAdded ? $"added with {listener}" : "removed")}"
                    + (unregisters ? " and unregistered" : ""),
                cancel);
            return;
        }
        await session.Query(
            it => listener is null
                ? it.Voters.Remove(replica, TimeoutMs)
                : it.Voters.Add(replica, listener.Name, listener.Address, TimeoutMs),
            cancel);
        if (unregisters)
        {
            await Unregister(target, id, cancel);
        }
        if (parsed.GetValue(_json))
        {
            output.PrintJson(isAdded ? new { Added = id.Value } : new { Removed = id.Value });
        }
        else
        {
            var also = unregisters ? ", and no longer registered" : "";
            output.WriteLine($"Controller {id} is {(isAdded ? "now" : "no longer")} a voter{also}.");
        }
    }

    /// <summary>Looks for the active controller again, because the removed voter may have led.</summary>
    private static async Task Unregister(ClusterTarget target, NodeId id, CancellationToken cancel)
    {
        try
        {
            await using var session = new ClientSession(await ControllerLookup.Resolve(target, cancel));
            await session.Change(it => it.Voters.Unregister(id, TimeoutMs), cancel);
        }
        catch (CommandException error)
        {
            throw new CommandException(
                $"controller {id} is no longer a voter, but unregistering it has failed: "
                    + $"{error.Message.TrimEnd('.')}. Run `testbed unregister-controller --id {id}`");
        }
    }

    /// <summary>Finds the controller listener with a host in a node's settings.</summary>
    private static Listener? ListenerIn(IReadOnlyDictionary<string, string> settings)
    {
        var name = List("controller.listener.names").FirstOrDefault();
        return List("advertised.listeners").Concat(List("listeners")).Select(Listener.TryParse)
            .FirstOrDefault(it => it is { IsOnEveryAddress: false }
                && it.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

        string[] List(string setting) => SettingValues.Split(settings.GetValueOrDefault(setting));
    }
}
