using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Maintenance.Moves;
using Testbed.Maintenance.Planning;
using Testbed.Operations;
using Testbed.Operations.Cluster;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Terminal;
using Assignments = System.Collections.Generic.SortedDictionary<
    Testbed.Foundation.TopicPartition, Testbed.Runner.Commands.Partitions.ReplicaList>;

namespace Testbed.Runner.Commands.Partitions;

/// <summary>
/// `testbed reassign-partitions`: moves replicas between brokers and log directories, with the flags and
/// files of kafka-reassign-partitions.sh.
/// </summary>
internal sealed class ReassignCommand(
    ReassignFlags flags, Output output, ParseResult parsed, ClientSession session, CancellationToken cancel)
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for which a broker's metadata may still lack the end of a reassignment.</summary>
    private static readonly TimeSpan MetadataLag = TimeSpan.FromSeconds(2);

    private readonly Reassigner _reassigner = new(session, cancel);
    private readonly bool _isJson = parsed.GetValue(flags.Json);

    private ReplicaQueries Queries => _reassigner.Queries;

    private TimeSpan Patience => TimeSpan.FromMilliseconds(parsed.GetValue(flags.TimeoutMs) ?? 10_000);

    public static Command Build(Output output)
    {
        var flags = new ReassignFlags();
        var command =
            new Command("reassign-partitions", "Moves replicas between brokers and log directories.");
        flags.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            await using var session = new ClientSession(flags.Client.Target(parsed));
            return await new ReassignCommand(flags, output, parsed, session, cancel).Run();
        });
        return command;
    }

    private Task<int> Run() => parsed.GetValue(flags.Generate) ? Generate(flags.Goal(parsed))
        : parsed.GetValue(flags.Execute) ? Execute(flags.Targets(parsed))
        : parsed.GetValue(flags.Verify) ? Verify(flags.Targets(parsed))
        : parsed.GetValue(flags.Cancel) ? Cancel(flags.Targets(parsed))
        : List();

    private async Task<int> Generate(BalanceGoal goal)
    {
        var plan = await _reassigner.Plan(goal);
        await (goal.IsByCount ? ShowByCount(plan, goal) : ShowBySize(plan));
        foreach (var warning in plan.Warnings)
        {
            parsed.Warn(warning);
        }
        return ExitCode.Ok;
    }

    /// <summary>Lists all chosen partitions, as Kafka's tool does.</summary>
    private async Task ShowByCount(BalancePlan plan, BalanceGoal goal)
    {
        var current = await _reassigner.Current(it => goal.Topics?.Contains(it.Topic) != false);
        var proposed = new Assignments(plan.After.Where(it => current.ContainsKey(it.Name)).ToDictionary(
            static it => it.Name,
            static it => new ReplicaList([.. it.Replicas.Select(static one => one.Broker)])));
        SayCurrent(current);
        output.WriteLine(Text(proposed));
        output.Flush();
        var copied = proposed.Sum(one => one.Value.Replicas.Except(current[one.Key].Replicas).Count());
        await output.Error.WriteLineAsync(
            $"the proposal copies {copied} of {proposed.Values.Sum(static one => one.Replicas.Count)} "
                + "replicas");
    }

    /// <summary>With --json the tables go to standard error, so that they show beside a saved plan.</summary>
    private async Task ShowBySize(BalancePlan plan)
    {
        var report = new BalanceReport(plan);
        SayCurrent(report.Current());
        output.PrintJson(ReplicaList.JsonOf(report.Proposed(), _isJson ? report.Json() : null));
        Say("");
        foreach (var line in report.Lines())
        {
            await (_isJson ? output.Error : output.Text).WriteLineAsync(line);
        }
        output.Flush();
    }

    private void SayCurrent(Assignments current) => Say(
        $"Current partition replica assignment\n{Text(current)}\n\n"
            + "Proposed partition reassignment configuration");

    private async Task<int> Execute(Assignments targets)
    {
        if (targets.Count == 0)
        {
            await output.Error.WriteLineAsync("the plan moves nothing");
            return ExitCode.Ok;
        }
        if (!parsed.GetValue(flags.Additional) && await Queries.Running() is { Count: > 0 })
        {
            throw new CommandException(
                "reassignments are running; --list shows them. Wait, or add --additional");
        }
        var current = await _reassigner.Current(targets.ContainsKey);
        if (targets.Keys.Except(current.Keys).ToList() is [var missing, ..])
        {
            throw new CommandException($"partition {missing} does not exist, so nothing was started");
        }
        await Queries.Brokers(
            [.. targets.SelectMany(one => one.Value.Replicas.Except(current[one.Key].Replicas)).Distinct()]);
        output.WriteLine(
            _isJson ? Text(current) : $"Current partition replica assignment\n\n{Text(current)}\n");
        Say("Save this to use as the --reassignment-json-file option during rollback");
        await Throttle(current, targets);
        var refusals = await _reassigner.Reassign(
            targets.Select(static one => (one.Key, (IReadOnlyList<int>?)one.Value.Replicas)),
            mayChangeFactor: !parsed.GetValue(flags.KeepFactor));
        var started = targets.ExceptBy(refusals.Select(static one => one.Partition), one => one.Key).ToList();
        if (started.Count > 0)
        {
            Say($"Successfully started partition reassignment{(started.Count == 1 ? "" : "s")} for "
                + string.Join(',', started.Select(static one => one.Key)));
        }
        refusals.AddRange(await _reassigner.MoveToDirectories(started, Patience));
        return PartitionFailures.Report(output, refusals) is ExitCode.Failed ? ExitCode.Failed
            : parsed.GetValue(flags.Wait) ? await Verify(targets)
            : ExitCode.Ok;
    }

    private async Task Throttle(Assignments current, Assignments targets)
    {
        var (rate, directoryRate) =
            (parsed.GetValue(flags.Throttle), parsed.GetValue(flags.DirectoryThrottle));
        if ((rate ?? directoryRate) is not null && !parsed.GetValue(flags.Wait))
        {
            Say("Warning: You must run --verify periodically, until the reassignment completes, to ensure "
                + "the throttle is removed.");
        }
        if (rate is not null)
        {
            await _reassigner.Throttle(current, targets, rate.Value);
            Say($"The inter-broker throttle limit was set to {rate} B/s");
        }
        if (directoryRate is not null)
        {
            var brokers = targets.Values.SelectMany(static one => one.Placed, static (_, it) => it.Broker);
            var (ids, limit) = (brokers.Distinct(), directoryRate.Value);
            await session.Apply(it => new ReassignmentThrottles(it).SetForDirectories(ids, limit), cancel);
            Say($"The replica-alter-dir throttle limit was set to {directoryRate} B/s");
        }
    }

    private async Task<int> Verify(Assignments targets)
    {
        var states = await Watch(targets);
        if (_isJson)
        {
            output.PrintJson(states.Select(static state => new
            {
                state.Partition.Topic,
                state.Partition.Partition,
                State = state.IsRunning ? "running" : state.IsComplete ? "completed" : "differs",
                state.Replicas,
                state.BytesLeft,
            }));
        }
        Say("Status of partition reassignment:");
        states.ForEach(state => Say(state.Words));
        Say("");
        if (!states.Exists(static one => one.IsRunning))
        {
            await RemoveThrottles(targets);
        }
        return states.TrueForAll(static one => one.IsRunning || one.IsComplete)
            ? ExitCode.Ok
            : ExitCode.Failed;
    }

    private async Task<List<ReassignmentState>> Watch(Assignments targets)
    {
        var (progress, sinceRunning) = (new ProgressLine(output), Stopwatch.StartNew());
        while (true)
        {
            var states = await ReassignmentState.Of(Queries, targets);
            var running = states.FindAll(static one => one.IsRunning);
            if (running.Count > 0 ? !parsed.GetValue(flags.Wait)
                : states.TrueForAll(static one => one.IsComplete) || sinceRunning.Elapsed > MetadataLag)
            {
                progress.Clear();
                return states;
            }
            sinceRunning = running.Count > 0 ? Stopwatch.StartNew() : sinceRunning;
            progress.Show(() => $"{states.Count - running.Count} of {states.Count} partitions done, "
                + $"{running.Sum(static one => one.BytesLeft) / 1e6:F1} MB left to copy");
            await Task.Delay(PollPause, cancel);
        }
    }

    /// <summary>
    /// A move between directories is cancelled by a move to the replica's present directory.
    /// </summary>
    private async Task<int> Cancel(Assignments targets)
    {
        var running = (await Queries.Running()).Keys.Where(targets.ContainsKey).Order().ToList();
        var refusals =
            await _reassigner.Reassign(running.Select(static one => (one, (IReadOnlyList<int>?)null)));
        var copying = (await ReassignmentState.Of(Queries, targets))
            .Where(static one => one is { IsRunning: true, Misplaced: not null })
            .Select(static one => one.Partition).ToList();
        refusals.AddRange(
            await _reassigner.MoveToDirectories(await _reassigner.Current(copying.Contains), Patience));
        var cancelled = running.Union(copying).Except(refusals.Select(static one => one.Partition)).ToList();
        if (_isJson)
        {
            output.PrintJson(cancelled.Select(static partition => new
            {
                partition.Topic,
                partition.Partition,
            }));
        }
        Say(cancelled.Count > 0
            ? $"Successfully cancelled partition reassignments for: {string.Join(',', cancelled)}"
            : "No reassignment was cancelled.");
        await RemoveThrottles(targets);
        return PartitionFailures.Report(output, refusals);
    }

    private async Task RemoveThrottles(Assignments targets)
    {
        if (parsed.GetValue(flags.PreserveThrottles))
        {
            return;
        }
        if (await Queries.Running() is { Count: > 0 })
        {
            Say("The throttles stay, because reassignments are running. Repeat --verify after them.");
            return;
        }
        var brokers = (await Queries.Brokers()).Select(static one => one.Id.Value).ToList();
        var topics = targets.Keys.Intersect((await Queries.Partitions()).Keys)
            .Select(static one => one.Topic).Distinct().ToList();
        Say($"Clearing broker-level throttles on broker{(brokers.Count == 1 ? "" : "s")} "
            + $"{string.Join(',', brokers)}");
        Say($"Clearing topic-level throttles on topic{(topics.Count == 1 ? "" : "s")} "
            + $"{string.Join(',', topics)}");
        await session.Apply(it => new ReassignmentThrottles(it).Remove(brokers, topics), cancel);
        parsed.Warn(await new MissingBrokers(session, cancel)
            .Warning("their throttles stay until you repeat --verify after their start"));
    }

    private async Task<int> List()
    {
        var running = (await Queries.Running()).Values.OrderBy(static one => one.Partition).ToList();
        if (_isJson)
        {
            output.PrintJson(running.Select(static move => new
            {
                move.Partition.Topic,
                move.Partition.Partition,
                move.Replicas,
                move.Adding,
                move.Removing,
            }));
        }
        Say(running.Count == 0 ? "No partition reassignments found." : "Current partition reassignments:");
        running.ForEach(move => Say($"{move.Partition}:{Part("replicas", move.Replicas)}"
            + $"{Part("adding", move.Adding)}{Part("removing", move.Removing)}"));
        return ExitCode.Ok;

        static string Part(string name, IReadOnlyList<int> brokers) =>
            brokers.Count == 0 ? "" : $" {name}: {string.Join(',', brokers)}.";
    }

    /// <summary>Prints a line at once, unless the output is JSON.</summary>
    private void Say(string line)
    {
        if (!_isJson)
        {
            output.WriteLine(line);
        }
        output.Flush();
    }

    private static string Text(Assignments assignments) => Output.Json(ReplicaList.JsonOf(assignments));
}
