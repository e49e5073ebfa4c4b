using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;

namespace Testbed.Runner.Commands;

/// <summary>`testbed health`: sums up a cluster's problems, with an exit code for scripts.</summary>
internal sealed class HealthCommand
{
    private const long TimeoutMs = ClientSession.QueryTimeoutMs;
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    private readonly ClientFlags _client = new();
    private readonly Option<bool> _json = new("--json") { Description = "Prints JSON." };

    private readonly Option<int?> _wait = new("--wait")
    {
        Description = "Waits up to this time for the cluster to become healthy, as after a restart.",
        HelpName = "seconds",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    public static Command Build(Output output)
    {
        var flags = new HealthCommand();
        var command = new Command(
            "health", "Checks controllers, brokers, partitions and disks. Exits with 1 after a problem.")
        {
            flags._wait, flags._json,
        };
        flags._client.AddTo(command);
        command.SetAction((parsed, cancel) => flags.Run(output, parsed, cancel));
        return command;
    }

    private async Task<int> Run(Output output, ParseResult parsed, CancellationToken cancel)
    {
        var (progress, since) = (new ProgressLine(output), Stopwatch.StartNew());
        await using var session = new ClientSession(_client.Target(parsed));
        var (summary, problems) = await Check(session, cancel);
        while (problems.Count > 0 && since.Elapsed.TotalSeconds < parsed.GetValue(_wait))
        {
            progress.Show(() => $"waiting: {problems[0].Words}");
            await Task.Delay(PollPause, cancel);
            (summary, problems) = await Check(session, cancel);
        }
        progress.Clear();
        if (parsed.GetValue(_json))
        {
            output.WriteJsonObject(json =>
            {
                json.WriteBoolean("healthy", problems.Count == 0);
                json.WriteObjects("problems", problems, problem =>
                {
                    json.WriteString("kind", problem.Kind);
                    json.WriteString("problem", problem.Words);
                    json.WriteString("fix", problem.Fix);
                });
            });
        }
        else
        {
            output.WriteLine($"{(problems.Count == 0 ? "healthy" : "not healthy")}: {summary}");
            problems.ForEach(problem => output.WriteLine($"- {problem.Words}. {problem.Fix}."));
        }
        output.Flush();
        return problems.Count == 0 ? ExitCode.Ok : ExitCode.Failed;
    }

    private static async Task<(string Summary, List<HealthProblem> Problems)> Check(
        ClientSession session, CancellationToken cancel)
    {
        try
        {
            var cluster = await session.Query(
                static admin => admin.DescribeCluster(TimeoutMs, withFenced: true), cancel);
            var running = cluster.Brokers.Where(static one => !one.IsFenced).ToList();
            var directories = Task.WhenAll(running.Select(async one => ClusterHealth.OfDirectories(
                one.Id.Value, await new ReplicaQueries(session, cancel).Directories(one.Id.Value))));
            var quorum =
                await session.Run(static client => new Admin(client).DescribeQuorum(TimeoutMs), cancel);
            var queries = new TopicAdminQueries(session, cancel);
            var topics = quorum.IsOk
                ? await queries.AddReassignments(await queries.List())
                : await queries.List();
            return (
                $"{running.Count} of {cluster.Brokers.Count} brokers, "
                    + $"{topics.Sum(static topic => topic.Partitions.Count)} partitions"
                    + (quorum.IsOk ? $", controller {quorum.Value.Leader} is active" : ""),
                [
                    .. ClusterHealth.OfQuorum(quorum),
                    .. ClusterHealth.OfBrokers(cluster),
                    .. (await directories).SelectMany(static problems => problems),
                    .. ClusterHealth.OfPartitions(topics, await queries.Configs(topics)),
                ]);
        }
        catch (CommandException error)
        {
            return ("the state is unknown",
                [new("cluster-unknown", error.Message.TrimEnd('.', '?'), "Check the brokers' logs")]);
        }
    }
}
