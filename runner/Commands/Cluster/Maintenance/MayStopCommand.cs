using System;
using System.CommandLine;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>
/// `testbed maintain may-stop`: the procedures' question, for an operator's own automation.
/// </summary>
internal sealed class MayStopCommand(ClientFlags client, Output output)
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    private readonly Argument<int> _node = new("id") { Description = "The node's id." };
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<bool> _reserve = new("--reserve")
    {
        Description = "After a yes, gives the node 20 s to stop before another node can get one.",
    };
    private readonly Option<int?> _wait = new("--wait")
    {
        Description = "Waits up to this time until the node may stop, but not for a cluster that is down.",
        HelpName = "seconds",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    public static Command Build(ClientFlags client, Output output)
    {
        var flags = new MayStopCommand(client, output);
        var command = new Command(
            "may-stop",
            "Checks that a node may stop now, and that it will come back. Otherwise exits with 1.")
        {
            flags._node, flags._wait, flags._reserve, flags._json,
        };
        command.SetAction(flags.Run);
        return command;
    }

    private async Task<int> Run(ParseResult parsed, CancellationToken cancel)
    {
        var node = parsed.GetValue(_node);
        await using var session = new ClientSession(client.Target(parsed));
        var (progress, since) = (new ProgressLine(output), Stopwatch.StartNew());
        progress.Show(() => $"checking whether node {node} may stop");
        var verdict = await session.Maintain(Ask, cancel);
        while (verdict.Obstacles is [var first, ..] && since.Elapsed.TotalSeconds < parsed.GetValue(_wait))
        {
            progress.Show(() => $"waiting: {first.Words}");
            await Task.Delay(PollPause, cancel);
            verdict = await session.Maintain(Ask, cancel);
        }
        progress.Clear();
        var mayStop = verdict.Obstacles.Count == 0;
        if (parsed.GetValue(_json))
        {
            output.PrintJson(new
            {
                MayStop = mayStop,
                Obstacles = verdict.Obstacles.Select(ProblemJson.Of),
                Warnings = verdict.Warnings.Select(ProblemJson.Of),
                Unchecked = verdict.Unchecked.Select(ProblemJson.Of),
            });
        }
        else
        {
            output.WriteLine(mayStop ? $"node {node} may stop" : $"node {node} may not stop now");
            verdict.Obstacles.ForEach(it => output.WriteLine($"- {it.Words}. {it.Fix}."));
            verdict.Warnings.ForEach(it => output.WriteLine($"warning: {it.Words}. {it.Fix}."));
            verdict.Unchecked.ForEach(it => output.WriteLine($"not checked on {it.Words}."));
        }
        output.Flush();
        return mayStop ? ExitCode.Ok : ExitCode.Failed;

        EngineTask<StopVerdict> Ask(ClusterQueries queries) => parsed.GetValue(_reserve)
            ? new StopPermission(queries, node).Reserve()
            : new StopPermission(queries, node).Ask();
    }
}
