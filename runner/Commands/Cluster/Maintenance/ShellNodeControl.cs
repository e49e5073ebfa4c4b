using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Net;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>Runs the operator's shell commands, each with the node's id as $1.</summary>
/// <remarks>After an interruption, the running command is ended, and no action completes any more.</remarks>
internal sealed class ShellNodeControl(
    ClientSession session,
    ClusterClient cluster,
    IReadOnlyDictionary<NodeAction, string> commands,
    ProcedurePrinter printer,
    CancellationToken interrupted) : INodeControl
{
    /// <summary>
    /// A command keeps the terminal, as ssh and sudo need. Its output must not mix with JSON.
    /// </summary>
    private const string Launch = """exec sh -c "$0" hook "$1" >&2""";

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    public EngineOp<string?> Run(NodeAction action, int node, long? limitMs)
    {
        var ended = new EngineOp<string?>(cluster.Shard);
        if (action == NodeAction.Stop)
        {
            printer.OnStopping(node);
        }
        _ = Task.Run(async () =>
        {
            var failure = await Execute(action, node, limitMs);
            if (interrupted.IsCancellationRequested)
            {
                return;
            }
            if (action is NodeAction.Start && failure is null)
            {
                printer.OnStarted(node);
            }
            session.Post(_ => ended.Complete(failure));
        }, interrupted);
        return ended;
    }

    /// <summary>A child of the command that starts a node may be that node.</summary>
    private static void End(Process shell, NodeAction action)
    {
        foreach (var id in action == NodeAction.Start ? [shell.Id] : ProcessTree.Of(shell.Id))
        {
            Sigterm.TrySend(id);
        }
    }

    private async Task<string?> Execute(NodeAction action, int node, long? limitMs)
    {
        var command = commands[action];
        try
        {
            using var shell = Process.Start("sh", ["-c", Launch, command, $"{node}"]);
            await using var forwarding = interrupted.Register(() => End(shell, action));
            var exited = shell.WaitForExitAsync(CancellationToken.None);
            if (!await exited.EndsWithin(TimeSpan.FromMilliseconds(limitMs ?? Timeout.Infinite)))
            {
                End(shell, action);
                if (!await exited.EndsWithin(Grace))
                {
                    shell.Kill(entireProcessTree: action != NodeAction.Start);
                }
                return $"this command has not ended within --command-wait for node {node}: {command}";
            }
            return shell.ExitCode == 0
                ? null
                : $"this command has failed for node {node}: {command} (exit code {shell.ExitCode})";
        }
        catch (Win32Exception error)
        {
            return $"the commands for the nodes need sh on the PATH ({error.Message})";
        }
    }
}
