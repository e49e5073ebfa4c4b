using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Node.Settings;
using Testbed.Runner.Serving;

namespace Testbed.Runner.Commands;

/// <summary>`testbed start`: runs one node, with default settings or Kafka's server.properties.</summary>
internal sealed class StartCommand
{
    private readonly Output _output;
    private readonly StartSettings _settings;
    private readonly ConsoleLog _log;
    private readonly bool _isWhileInput;

    private StartCommand(StartFlags flags, Output output, ParseResult parsed)
    {
        _output = output;
        _settings = flags.Settings(parsed);
        _log = new ConsoleLog(output.Error);
        _isWhileInput = parsed.GetValue(flags.IsWhileInput);
    }

    public static Command Build(Output output)
    {
        var flags = new StartFlags();
        var command = new Command(
            "start",
            "Starts a broker and serves until it is stopped (Ctrl-C or SIGTERM). Shutdown waits for pending "
                + "disk writes; a second Ctrl-C exits immediately.");
        flags.AddTo(command);
        command.SetAction(async (parsed, stop) =>
        {
            var start = new StartCommand(flags, output, parsed);
            using var input = start._isWhileInput ? new InputEnd(output.In) : null;
            return await start.Run(input?.Token ?? stop);
        });
        return command;
    }

    private async Task<int> Run(CancellationToken stop)
    {
        _output.DropBlockedErrors();
        if (!_settings.TryCollect(out var given, out var problem))
        {
            return Refuse(problem);
        }
        _settings.PrintNotice(_output);
        var reading = NodeSettingsReader.Read(given, ThisMachine.HostName, DirectoryOwner.Of);
        foreach (var warning in reading.Warnings)
        {
            _output.Error.WriteLine($"warning: {warning}");
        }
        if (reading.Settings is not { } settings)
        {
            return Refuse(string.Join(Environment.NewLine + "error: ", reading.Errors));
        }
        if (_settings.FormatFlags is { Count: > 0 } flags && settings.LogDirectories.All(FormatCommand.IsNew))
        {
            var exitCode = await CommandLine.Run(["format", .. flags], _output, stop);
            if (exitCode != ExitCode.Ok)
            {
                return exitCode;
            }
        }
        _output.OpenError();
        _log.DenialsFile = settings.Values.Text(BrokerSettingTable.AuthorizerLog)
            ?? Path.Combine(settings.LogDirectories[0], "authorizer.log");
        var started = await NodeHost.Start(
            settings, new RealTrace { Listener = _log }, stop);
        if (started.Node is not { } node)
        {
            return started.Problem is { } why ? Refuse(why) : Stopped();
        }
        await using (node)
        {
            // Print on another thread, because the write blocks if standard output is a full pipe. A signal
            // must still stop the node in that case.
            var announcing = Task.Run(() => Announce(settings, node), CancellationToken.None);
            await Task.WhenAny(announcing, node.Failure, Task.Delay(Timeout.Infinite, stop));
            return await Serve(node, stop);
        }
    }

    private async Task<int> Serve(NodeHost node, CancellationToken stop)
    {
        var stopping = Task.Delay(Timeout.Infinite, stop);
        var first = await Task.WhenAny(node.Failure, stopping);
        if (first == stopping)
        {
            return Stopped();
        }
        _output.Error.WriteLine($"error: {await node.Failure}");
        return ExitCode.Failed;
    }

    private int Stopped()
    {
        _log.Say("stopping");
        return ExitCode.Ok;
    }

    private void Announce(NodeSettings settings, NodeHost node)
    {
        var data = $"data in {string.Join(", ", settings.LogDirectories)}";
        var lines = settings.Listeners.Select((listener, index) =>
            $"broker {settings.NodeId} of cluster {node.ClusterId} serves "
            + $"{listener with { Address = listener.Address with { Port = node.Ports[index] } }}, {data}");
        _output.Announce(settings.IsBroker
            ? string.Join('\n', lines)
            : $"controller {settings.NodeId} of cluster {node.ClusterId} serves "
                + $"{string.Join(", ", settings.ControllerListeners)}, {data}");
    }

    private int Refuse(string problem)
    {
        _output.Error.WriteLine($"error: {problem}");
        return ExitCode.Usage;
    }
}
