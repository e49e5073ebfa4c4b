using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Testbed.Net;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Runner.Commands.Executable;
using Testbed.Runner.Commands.Terminal;
using Testbed.Server;
using Testbed.Server.Monitoring;

namespace Testbed.Runner.Commands.Nodes;

/// <summary>`testbed start`: runs one node, with default settings or Kafka's server.properties.</summary>
internal sealed class StartCommand
{
    private readonly Output _output;
    private readonly StartSettings _settings;
    private readonly NodeLog _log;
    private readonly SystemdNotice? _systemd = SystemdNotice.Find();
    private readonly bool _isWhileInput;
    private readonly bool _onlyJoins;
    private readonly int? _faultPort;
    private readonly bool _hasKafkaLines;

    private StartCommand(StartFlags flags, Output output, ParseResult parsed, NodeLog log)
    {
        _output = output;
        _settings = flags.Settings(parsed);
        _log = log;
        _isWhileInput = parsed.GetValue(flags.IsWhileInput);
        _onlyJoins = flags.OnlyJoins(parsed);
        _faultPort = parsed.GetValue(flags.FaultPort);
        _hasKafkaLines = parsed.GetValue(flags.HasKafkaLines);
    }

    public static Command Build(Output output, CommandRunner run)
    {
        var flags = new StartFlags();
        var command = new Command(
            "start",
            "Starts a broker and serves until it is stopped (Ctrl-C or SIGTERM). Shutdown waits for pending "
                + "disk writes; a second Ctrl-C exits immediately.");
        flags.AddTo(command);
        var daemon = new Option<bool>("--daemon")
        {
            Description = "Checks the settings, and runs the node in the background until testbed stop.",
        };
        command.Add(daemon);
        command.Add(flags.IsNewCluster);
        command.Add(flags.FaultPort);
        command.Add(flags.HasKafkaLines);
        command.SetAction(async (parsed, stop) =>
        {
            if (parsed.GetValue(daemon))
            {
                var node = StorageInfoCommand.SettingsOf(flags.Settings(parsed));
                RequireCluster(node, flags.OnlyJoins(parsed));
                output.WriteLine(await Daemons.Start(node, ["start", .. flags.Repeat(parsed)]));
                return ExitCode.Ok;
            }
            using var log = new NodeLog(output.Error);
            var start = new StartCommand(flags, output, parsed, log);
            using var input = start._isWhileInput ? new InputEnd(output.In) : null;
            return await start.Run(run, input?.Token ?? stop);
        });
        return command;
    }

    private async Task<int> Run(CommandRunner run, CancellationToken stop)
    {
        _output.DropBlockedErrors();
        try
        {
            var settings = _settings.TryCollect(out var given, out var problem)
                ? NodeServer.ReadSettings(given, _log, _settings.Notice)
                : throw new CommandException(problem, ExitCode.Usage);
            RequireCluster(settings, _onlyJoins);
            settings.HasIdFromHost = NewClusterId.AppliesTo(_settings, settings);
            var exitCode = settings.AllDirectories.All(FormatCommand.IsNew)
                ? await PrepareNew(settings, run, stop)
                : ExitCode.Ok;
            if (exitCode != ExitCode.Ok)
            {
                return exitCode;
            }
            using var faults = _faultPort is { } port ? new FaultGateway(settings, port) : null;
            return await Serve(settings, faults is null ? settings : Hidden(faults, given), faults, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return Stopped();
        }
        catch (CommandException mistake)
        {
            // A service manager restarts the node after code 1, but not after code 2.
            _output.Error.WriteLine($"error: {mistake.Message}");
            return mistake.ExitCode;
        }
    }

    private async Task<int> PrepareNew(NodeSettings settings, CommandRunner run, CancellationToken stop)
    {
        if (_settings.AreVariables)
        {
            var text = $"no cluster is stored in {string.Join(", ", settings.AllDirectories)}, so this node "
                + "starts empty. If it has run before, its volume is missing";
            _log.CreateLogger("node").Say(LogLevel.Information, "starts-empty", text);
        }
        if (settings.HasIdFromHost)
        {
            settings.NewClusterId = await NewClusterId.Find(settings, _log.CreateLogger("cluster"), stop);
        }
        string[] idFlags = settings.NewClusterId is { } id ? [$"--cluster-id={id}"] : [];
        return _settings.FormatFlags is [_, ..] flags
            ? await run(["format", "--ignore-formatted", .. idFlags, .. flags], _output, stop)
            : ExitCode.Ok;
    }

    /// <summary>
    /// The only controller has no cluster to join, so it is refused before it writes anything.
    /// </summary>
    private static void RequireCluster(NodeSettings settings, bool onlyJoins)
    {
        if (onlyJoins && IsOnlyVoter(settings) && settings.AllDirectories.All(FormatCommand.IsNew))
        {
            var directories = string.Join(", ", settings.AllDirectories.Select(Path.GetFullPath));
            throw new CommandException(
                $"log.dirs: no cluster is stored in {directories}. If this node has run before, check the "
                    + "path and the mount, and that meta.properties is there. "
                    + (settings.IsOwnBootstrap
                        ? "If its disk was replaced and the cluster has other controllers, add them to "
                            + "controller.quorum.bootstrap.servers, and do not format. "
                        : "")
                    + "For a new cluster, first run `testbed format"
                    + $"{(settings.IsOwnBootstrap ? " --standalone" : "")} --config FILE`, or add "
                    + "--new-cluster",
                ExitCode.Usage);
        }
    }

    private static bool IsOnlyVoter(NodeSettings settings) => settings.IsController
        && (settings.Voters is [var only] ? only.Node == settings.NodeId
            : settings.Voters is [] && (settings.QuorumBootstrap is [] || settings.IsOwnBootstrap));

    /// <summary>The first reading of the settings has already logged their warnings.</summary>
    private static NodeSettings Hidden(FaultGateway faults, IReadOnlyList<KeyValuePair<string, string>> given)
    {
        using var silent = new NodeLog(TextWriter.Null);
        return NodeServer.ReadSettings(faults.Hide(given), silent, notice: null);
    }

    private async Task<int> Serve(
        NodeSettings settings, NodeSettings effective, FaultGateway? faults, CancellationToken stop)
    {
        _output.OpenError();
        effective.OnlyJoins = _onlyJoins && !IsOnlyVoter(settings);
        (effective.HasIdFromHost, effective.NewClusterId) = (settings.HasIdFromHost, settings.NewClusterId);
        var options = new NodeServerOptions
        {
            UsesOtelVariables = true,
            Program = new HostProgram(),
            ReadSettings = faults is null ? SettingsRereading.Of(_settings, settings) : null,
        };
        await using var server = await NodeServer.Launch(effective, _log, options, stop);
        var ports = faults?.Open(server.Ports) ?? server.Ports;
        server.ReportReadiness(_systemd, stop);
        // Print on another thread, because the write blocks if standard output is a full pipe. A signal
        // must still stop the node in that case.
        _ = Task.Run(() => Announce(settings, server, ports, faults), CancellationToken.None);
        var stopping = Task.Delay(Timeout.Infinite, stop);
        if (await Task.WhenAny(server.Failure, stopping) == stopping)
        {
            return Stopped();
        }
        await server.ShowFailure(stop);
        return ExitCode.Failed;
    }

    private int Stopped()
    {
        _systemd?.Send("STOPPING=1");
        _log.CreateLogger("node").Say(LogLevel.Information, "stopping", "stopping");
        return ExitCode.Ok;
    }

    private void Announce(
        NodeSettings settings, NodeServer node, IReadOnlyList<int> ports, FaultGateway? faults)
    {
        var data = $"data in {string.Join(", ", DirectoryPreflight.DirectoriesOf(settings))}";
        var lines = settings.Listeners.Select((listener, index) =>
            $"broker {settings.NodeId} of cluster {node.ClusterId} serves "
            + $"{listener with { Address = listener.Address with { Port = ports[index] } }}, {data}");
        var serving = settings.IsBroker
            ? string.Join('\n', lines)
            : $"controller {settings.NodeId} of cluster {node.ClusterId} serves "
                + $"{string.Join(", ", settings.ControllerListeners)}, {data}";
        string?[] all =
        [
            serving, node.Announcement, faults?.Announcement,
            _hasKafkaLines ? ImageScripts.ReadyLine(settings.NodeId) : null,
        ];
        _output.Announce(string.Join('\n', all.OfType<string>()));
    }
}

/// <summary>Runs another command of the program, and returns its exit code.</summary>
internal delegate Task<int> CommandRunner(IReadOnlyList<string> args, Output output, CancellationToken stop);
