using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Restores;
using Testbed.Operations;
using Testbed.Operations.Cluster;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>`testbed health`: sums up a cluster's problems, with an exit code for scripts.</summary>
internal sealed class HealthCommand
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    private readonly ClientFlags _client = new();
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<int?> _wait = new("--wait")
    {
        Description = "Waits up to this time for the cluster to become healthy, as after a restart.",
        HelpName = "seconds",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    private readonly Option<string[]> _ignore = new("--ignore")
    {
        Description = "Leaves out a kind of problem, as --json names it. May be repeated.",
        HelpName = "kind",
    };

    private readonly Option<int[]> _ignoreBroker = new("--ignore-broker")
    {
        Description = "Leaves out the directories and replicas of a running broker. May be repeated.",
        HelpName = "id",
    };

    public static Command Build(Output output)
    {
        var flags = new HealthCommand();
        var command = new Command(
            "health",
            "Checks controllers, brokers, partitions and disks, and whether each node could restart. "
                + "Exits with 1 after a problem.")
        {
            flags._wait, flags._ignore, flags._ignoreBroker, flags._json,
        };
        flags._ignore.AcceptOnlyFromAmong(
            [
                .. HealthRules.Kinds, WeakTopics.SingleReplica, WeakTopics.SingleInSync, UnfinishedWork.Kind,
                UnfinishedRestores.Kind,
            ]);
        flags._client.AddTo(command);
        command.SetAction((parsed, cancel) => flags.Run(output, parsed, cancel));
        return command;
    }

    private async Task<int> Run(Output output, ParseResult parsed, CancellationToken cancel)
    {
        var (progress, since) = (new ProgressLine(output), Stopwatch.StartNew());
        var filter = new HealthFilter(parsed.GetValue(_ignore)!, parsed.GetValue(_ignoreBroker)!);
        await using var session = new ClientSession(_client.Target(parsed));
        while (true)
        {
            var isLast = !(since.Elapsed.TotalSeconds < parsed.GetValue(_wait));
            var check = await Check(session, filter, isLast, cancel);
            if (isLast || check.Problems.Count == 0)
            {
                List<ClusterProblem> warnings = check.Topics is [] ? [] :
                [
                    .. await session.Maintain(it => WeakTopics.Find(it, check), cancel),
                    .. await session.Maintain(it => UnfinishedRestores.Find(it, check), cancel),
                ];
                warnings.AddRange(check.Warnings);
                warnings.AddRange(
                    check.Quorum is null ? [] : await session.Maintain(UnfinishedWork.Find, cancel));
                warnings.RemoveAll(it => filter.Kinds.Contains(it.Kind));
                var backupMs =
                    check.Quorum is null ? null : await session.Maintain(LastBackup.ReadTimeMs, cancel);
                progress.Clear();
                Print(output, check, warnings, BackupAge.Of(backupMs), parsed.GetValue(_json));
                return check.Problems.Count == 0 ? ExitCode.Ok : ExitCode.Failed;
            }
            progress.Show(() => $"waiting: {check.Problems[0].Words}");
            await Task.Delay(PollPause, cancel);
        }
    }

    private static async Task<HealthCheck> Check(
        ClientSession session, HealthFilter filter, bool isLast, CancellationToken cancel)
    {
        try
        {
            var check = await session.Maintain(it => filter.Check(it, isLast), cancel);
            return filter.Kinds.Contains(ClusterProblem.ClusterUnknown) ? check : check.WithSilentNodes();
        }
        catch (CommandException error)
        {
            // A client setting has limited the wait for a broker.
            return HealthCheck.Unknown(error.Message);
        }
    }

    private static void Print(
        Output output, HealthCheck check, List<ClusterProblem> warnings, BackupAge? backup, bool isJson)
    {
        var (summary, problems) = check;
        if (isJson)
        {
            output.PrintJson(new
            {
                Healthy = problems.Count == 0,
                Problems = problems.Select(ProblemJson.Of),
                Warnings = warnings.Select(ProblemJson.Of),
                Unchecked = check.Unchecked.Select(ProblemJson.Of),
                LastBackup = backup is null ? null : new { backup.Id, backup.AgeSeconds },
            });
        }
        else
        {
            output.WriteLine($"{(problems.Count == 0 ? "healthy" : "not healthy")}: {summary}");
            problems.ForEach(problem => output.WriteLine($"- {problem.Words}. {problem.Fix}."));
            warnings.ForEach(warning => output.WriteLine($"warning: {warning.Words}. {warning.Fix}."));
            foreach (var part in check.Unchecked)
            {
                output.WriteLine($"not checked on {part.Words}.");
            }
            if (backup is not null)
            {
                output.WriteLine($"last whole backup: {backup.Words}");
            }
        }
        output.Flush();
    }
}
