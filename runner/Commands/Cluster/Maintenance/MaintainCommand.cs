using System;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Node.Settings;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>
/// `testbed maintain`: the procedures of <see cref="Procedures"/>, with shell commands for the nodes.
/// </summary>
internal sealed class MaintainCommand(ClientFlags client, Output output)
{
    private readonly ProcedureFlags _flags = new();
    private readonly Argument<int> _node = new("id") { Description = "The node's id." };
    private readonly Argument<int[]> _nodes =
        new("id") { Description = "The nodes' ids.", Arity = ArgumentArity.OneOrMore };

    private readonly Option<bool> _isDown = new("--cluster-is-down")
    {
        Description = "Goes on if the cluster does not answer, so that the ids cannot be checked.",
    };

    private delegate EngineTask Procedure(Procedures procedures, ParseResult parsed);

    public static Command Build(Output output)
    {
        var client = new ClientFlags();
        var command = new Command(
            "maintain",
            "Restarts, adds, drains and removes nodes, replaces disks, and backs up a cluster. After an "
                + "interruption, the same command continues.")
        {
            MayStopCommand.Build(client, output),
            New().Restart(), New().Add(), New().Drain(), New().Remove(), New().ReplaceDisk(),
            New().Backup(), New().Restore(), New().Wait(),
        };
        client.AddTo(command);
        return command;

        MaintainCommand New() => new(client, output);
    }

    private Command Restart()
    {
        var kafka = new Option<string?>("--to-kafka")
        {
            Description =
                "First checks that this release of Kafka, such as 4.3, can start on the directories.",
            HelpName = "release",
        };
        var command = new Command("restart", "Restarts or upgrades nodes, one at a time.")
        {
            _nodes, _flags.Stop, _flags.Start, _flags.Upgrade, kafka,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(kafka) is { } text && ReleaseOf(text) is null)
            {
                result.AddError($"--to-kafka: {text} is no release from 4.0 on.");
            }
        });
        return Complete(command, (procedures, parsed) => procedures.Restart(
            Nodes(parsed),
            upgrades: parsed.GetValue(_flags.Upgrade) is not null,
            parsed.GetValue(kafka) is { } release
                ? new KafkaLimits(release, it => KafkaReleases.Lack(ReleaseOf(release)!, it))
                : null));
    }

    private Command Add()
    {
        var listener = new Option<string?>("--listener")
        {
            Description = "Makes the node a voter with this listener, such as CONTROLLER://host4:9093.",
            HelpName = "name://host:port",
        };
        var onlyJoins = new Option<bool>("--only-join")
        {
            Description = "Refuses a node that already runs, and moves no replicas.",
        };
        var command = new Command("add", "Starts a new node, and gives a broker its share of the replicas.")
        {
            _node, _flags.Start, listener, onlyJoins, _flags.Throttle, _flags.IgnoreRacks,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(listener) is { } text && Listener.TryParse(text) is null)
            {
                result.AddError("--listener: give NAME://host:port.");
            }
        });
        return Complete(command, (procedures, parsed) => procedures.Add(
            parsed.GetValue(_node),
            parsed.GetValue(listener) is { } text ? Listener.TryParse(text) : null,
            parsed.GetValue(onlyJoins)));
    }

    private Command Drain() => Complete(
        new("drain", "Moves all replicas away from a broker, and cordons it until it is added again.")
        {
            _node, _flags.Throttle, _flags.IgnoreRacks,
        },
        (procedures, parsed) => procedures.Drain(parsed.GetValue(_node)));

    private Command Remove() => Complete(
        new("remove", "Drains a node, removes it from the voters, stops it and unregisters it.")
        {
            _node, _flags.Stop, _flags.Throttle, _flags.IgnoreRacks,
        },
        (procedures, parsed) => procedures.Remove(parsed.GetValue(_node)));

    private Command ReplaceDisk()
    {
        var knowsId = new Option<bool>("--knows-cluster-id")
        {
            Description =
                "Confirms that the node can return with an empty disk, although it shows no cluster.id.",
        };
        return Complete(
            new("replace-disk", "Restarts a node with an empty disk, if the other nodes have its data.")
            {
                _node, _flags.Stop, _flags.ReplaceDisk, _flags.Start, knowsId, _flags.Throttle,
            },
            (procedures, parsed) => procedures.ReplaceDisk(parsed.GetValue(_node), parsed.GetValue(knowsId)));
    }

    private Command Backup() => Complete(
        new("backup", "Stops all nodes, saves the directories of each, and starts them again.")
        {
            _nodes, _flags.Stop, _flags.Backup, _flags.Start, _isDown,
        },
        (procedures, parsed) => procedures.Backup(Nodes(parsed), parsed.GetValue(_isDown)));

    private Command Restore() => Complete(
        new("restore", "Stops all nodes, restores the directories of each, and only then starts them.")
        {
            _nodes, _flags.Stop, _flags.Restore, _flags.Start, _isDown,
        },
        (procedures, parsed) => procedures.Restore(Nodes(parsed), parsed.GetValue(_isDown)));

    private int[] Nodes(ParseResult parsed) => [.. parsed.GetRequiredValue(_nodes).Distinct()];

    private Command Wait() => Complete(
        new("wait", "Waits until the cluster has no problem that would hold up a procedure."),
        static (procedures, _) => procedures.Wait());

    /// <summary>Only the first two numbers of a release decide its levels.</summary>
    private static Version? ReleaseOf(string text)
    {
        var numbers = string.Join('.', text.Split('.', '-').Take(2));
        return Version.TryParse(numbers, out var release) && release.Major >= 4 ? release : null;
    }

    private Command Complete(Command command, Procedure procedure)
    {
        if (command.Options.Contains(_flags.Stop) || command.Options.Contains(_flags.Start))
        {
            command.Add(_flags.CommandWait);
        }
        Array.ForEach<Option>([_flags.Wait, _flags.Ignore, _flags.DryRun, _flags.Json], command.Add);
        command.SetAction((parsed, cancel) => Run(procedure, parsed, cancel));
        return command;
    }

    private async Task Run(Procedure procedure, ParseResult parsed, CancellationToken cancel)
    {
        var (options, commands) = (_flags.OptionsOf(parsed), _flags.CommandsOf(parsed));
        var printer = new ProcedurePrinter(output, options.IsDryRun);
        await using var session = new ClientSession(client.Target(parsed));
        try
        {
            printer.End(await session.Maintain(Attempt, cancel), parsed.GetValue(_flags.Json));
        }
        catch (OperationCanceledException)
        {
            printer.OnInterrupted(parsed.GetValue(_flags.Json));
            throw;
        }

        async EngineTask<MaintenanceException?> Attempt(ClusterQueries queries)
        {
            var nodes = new ShellNodeControl(session, queries.Client, commands, printer, cancel);
            try
            {
                await procedure(new Procedures(queries, nodes, printer, options), parsed);
                return null;
            }
            catch (MaintenanceException error)
            {
                return error;
            }
        }
    }
}
