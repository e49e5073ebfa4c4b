using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Moves;
using Testbed.Maintenance.Planning;
using Testbed.Operations.Cluster;
using Testbed.Operations.Sessions;
using Testbed.Wire;
using Assignments = System.Collections.Generic.SortedDictionary<
    Testbed.Foundation.TopicPartition, Testbed.Runner.Commands.Partitions.ReplicaList>;

namespace Testbed.Runner.Commands.Partitions;

/// <summary>Plans, starts and cancels reassignments.</summary>
internal sealed class Reassigner(ClientSession session, CancellationToken cancel)
{
    private const long TimeoutMs = ClientSession.ChangeTimeoutMs;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    public ReplicaQueries Queries { get; } = new(session, cancel);

    /// <summary>
    /// Returns the present assignment of the chosen partitions, without the replicas that are being added.
    /// </summary>
    public async Task<Assignments> Current(Func<TopicPartition, bool> isChosen)
    {
        var running = await Queries.Running();
        var chosen = (await Queries.Partitions()).Where(one => isChosen(one.Key)).ToList();
        var stored = await Queries.Stored(chosen.SelectMany(static one => one.Value.Replicas));
        return new(chosen.ToDictionary(static one => one.Key, one =>
        {
            var replicas = one.Value.Replicas.Except(running.GetValueOrDefault(one.Key)?.Adding ?? [])
                .ToList();
            return new ReplicaList(replicas, replicas.ConvertAll(broker =>
                stored[(one.Key, broker)].FirstOrDefault(static it => !it.Replica.IsFuture).Path
                    ?? ReplicaList.AnyDirectory));
        }));
    }

    /// <summary>Asks the cluster for its layout, and plans. It changes nothing.</summary>
    public async Task<BalancePlan> Plan(BalanceGoal goal)
    {
        await Queries.Brokers(goal.Brokers ?? []);
        var survey = await session.Maintain(it => LayoutSurvey.Ask(it, goal), cancel);
        if (goal.Topics?.FirstOrDefault(one => !survey.Partitions.ContainsKey(new(one, 0))) is { } missing)
        {
            throw ClientErrors.NoSuchTopic(missing);
        }
        var plan = await session.Maintain(async _ => ReplicaPlanner.Plan(survey.Layout(goal), goal), cancel);
        var hiddenCount = survey.HiddenCount;
        var hidden = "partitions that were just deleted, or that this user may not describe, are left out "
            + $"(partitions: {hiddenCount})";
        return hiddenCount == 0 ? plan : plan with { Warnings = [.. plan.Warnings, hidden] };
    }

    /// <summary>
    /// Throttles the new reassignments together with those that run, before any data is copied.
    /// </summary>
    public async Task Throttle(Assignments current, Assignments targets, long bytesPerSecond)
    {
        var moves = await Queries.Running();
        foreach (var (partition, target) in targets)
        {
            var now = current[partition].Replicas;
            moves[partition] =
                new(partition, [.. now.Union(target.Replicas)], [.. target.Replicas.Except(now)], []);
        }
        var available = (await Queries.Brokers()).Select(static one => one.Id.Value);
        var brokers = available.Intersect(moves.Values.SelectMany(static move => move.Replicas));
        var sorted = moves.Values.OrderBy(static move => move.Partition).ToList();
        await session.Apply(it => new ReassignmentThrottles(it).Set(sorted, brokers, bytesPerSecond), cancel);
    }

    /// <summary>Returns the refusals. A null target cancels.</summary>
    public async Task<List<PartitionOutcome>> Reassign(
        IEnumerable<(TopicPartition, IReadOnlyList<int>?)> targets, bool mayChangeFactor = true)
    {
        var sorted = new SortedDictionary<TopicPartition, IReadOnlyList<int>?>(targets.ToDictionary());
        var outcomes = await session.Change(
            admin => admin.Partitions.Reassign(sorted, TimeoutMs, mayChangeFactor), cancel);
        return [.. outcomes.Where(static one => one.Error != ErrorCode.None)];
    }

    /// <summary>Moves replicas to their named directories, and returns the refusals.</summary>
    /// <param name="targets">The assignments, whose reassignments have started.</param>
    /// <param name="patience">How long a new replica may take to appear on its broker.</param>
    public async Task<List<PartitionOutcome>> MoveToDirectories(
        IEnumerable<KeyValuePair<TopicPartition, ReplicaList>> targets, TimeSpan patience)
    {
        var (refusals, since) = (new List<PartitionOutcome>(), Stopwatch.StartNew());
        foreach (var (partition, target) in targets)
        {
            foreach (var (broker, path) in target.Placed)
            {
                ErrorCode error;
                while ((error = await Move(broker, partition, path)) == ErrorCode.ReplicaNotAvailable
                    && since.Elapsed < patience)
                {
                    await Task.Delay(RetryPause, cancel);
                }
                if (error != ErrorCode.None)
                {
                    refusals.Add(
                        new(partition, error, $"broker {broker} does not move its replica to {path}"));
                }
            }
        }
        return refusals;
    }

    private async Task<ErrorCode> Move(int broker, TopicPartition partition, string path)
    {
        var result = await session.Run(
            client => new Admin(client).LogDirectories.Move(new NodeId(broker), partition, path, TimeoutMs),
            cancel);
        return result.Value?.Error ?? result.Error;
    }
}
