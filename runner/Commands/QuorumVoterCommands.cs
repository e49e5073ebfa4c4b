using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Node.Settings;

namespace Testbed.Runner.Commands;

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
        Required = true,
    };

    private readonly Option<string> _listener = new("--listener")
    {
        Description = "The controller's advertised listener, such as CONTROLLER://host4:9093.",
        HelpName = "name://host:port",
        Required = true,
    };

    public Command Add()
    {
        var command = new Command("add-controller", "Makes a running controller a voter.")
        {
            _id, _listener, _json,
        };
        command.SetAction((parsed, cancel) => Run(parsed, isAdded: true, cancel));
        return command;
    }

    public Command Remove()
    {
        var command =
            new Command("remove-controller", "Removes a controller from the voters.") { _id, _json };
        command.SetAction((parsed, cancel) => Run(parsed, isAdded: false, cancel));
        return command;
    }

    private async Task Run(ParseResult parsed, bool isAdded, CancellationToken cancel)
    {
        var id = new NodeId(parsed.GetValue(_id)!.Value);
        var listener = !isAdded ? null : Listener.TryParse(parsed.GetRequiredValue(_listener))
            ?? throw new CommandException("--listener: give NAME://host:port", ExitCode.Usage);
        await using var session = new ClientSession(client.Target(parsed));
        var quorum =
            await session.Query(static it => it.DescribeQuorum(ClientSession.QueryTimeoutMs), cancel);
        var replica = (isAdded ? quorum.Observers : quorum.Voters).Where(it => it.Id == id)
            .MaxBy(static it => it.LastFetchMs)
            ?? throw new CommandException(
                !isAdded ? $"node {id} is not a voter. testbed quorum describe lists them"
                : quorum.Voters.Any(it => it.Id == id) ? $"controller {id} is already a voter"
                : $"controller {id} does not follow the quorum. Start it first");
        await session.Query(
            it => listener is null
                ? it.Voters.Remove(replica, TimeoutMs)
                : it.Voters.Add(replica, listener.Name, listener.Address, TimeoutMs),
            cancel);
        if (parsed.GetValue(_json))
        {
            output.WriteJsonObject(json => json.WriteNumber(isAdded ? "added" : "removed", id.Value));
        }
        else
        {
            output.WriteLine($"Controller {id} is {(isAdded ? "now" : "no longer")} a voter.");
        }
    }
}
