using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Moves;
using Testbed.Maintenance.Planning;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Wire;
using Targets = System.Collections.Generic.SortedDictionary<
    Testbed.Foundation.TopicPartition, System.Collections.Generic.IReadOnlyList<int>?>;

namespace Testbed.Maintenance.Procedures;

/// <summary>Moves replicas until they are spread over the running brokers, with a throttle.</summary>
internal sealed class ReplicaSpreader(ProcedureRun run, HealthWaits health)
{
    /// <summary>A topic that is created during a round can put new replicas on a drained broker.</summary>
    private const int RoundsMax = 20;

    private const long PollMs = 500;

    private readonly TemporaryThrottles _throttles = new(run.Queries, run.Options.ThrottleBytesPerSecond);
    private readonly SortedSet<TopicPartition> _begun = [];

    private ClusterQueries Queries => run.Queries;

    /// <summary>Moves all replicas away from a broker, which may be down.</summary>
    public async EngineTask Drain(int broker)
    {
        for (var round = 0; round < RoundsMax; round++)
        {
            await Move(without: broker);
            if (run.Options.IsDryRun || !await MayHaveReplicas(broker))
            {
                return;
            }
            if ((await health.Look()).NodesWith(it => it.LacksRoom && it.Node != broker).Count > 0)
            {
                throw new MaintenanceException(
                    StopCause.MovesStuck,
                    $"broker {broker} keeps replicas, because another broker is full; see testbed health");
            }
            await Queries.Shard.Delay(PollMs);
        }
        throw new MaintenanceException(
            StopCause.MovesStuck,
            $"broker {broker} keeps getting replicas. Pause the creation of topics, and run this again");
    }

    /// <summary>Asks all brokers, because one may not know a new topic yet.</summary>
    public async EngineTask<bool> MayHaveReplicas(int broker) => (await run.Ask(() => IsrSurvey.Run(Queries)))
        .Partitions.Values.Any(it => it.Replicas.Contains(broker));

    /// <summary>Throws if the broker cannot be emptied. It changes nothing.</summary>
    public async EngineTask RequirePlan(int broker)
    {
        await AwaitMoves(except: broker);
        var survey = await run.Ask(() => LayoutSurvey.Ask(Queries, GoalOf(broker)));
        Plan(await health.Look(), survey, broker);
    }

    public EngineTask Spread() => Move(without: null);

    /// <summary>
    /// Puts back the operator's throttles after an interrupted run, once its moves have ended.
    /// </summary>
    public async EngineTask ForgetThrottles()
    {
        if (await run.Ask(_throttles.Replaced) is [_, ..] && await Moves() is [])
        {
            await PutBackThrottles();
        }
    }

    private async EngineTask Move(int? without)
    {
        try
        {
            await TakeOverThrottles();
            for (var round = 1; !await TryMove(without, isFirst: round == 1); round++)
            {
                if (round == RoundsMax)
                {
                    throw new MaintenanceException(
                        StopCause.MovesStuck,
                        "somebody else keeps moving replicas. Run this again afterwards");
                }
                await Queries.Shard.Delay(PollMs);
            }
        }
        catch (MaintenanceException error) when (_begun.Count > 0)
        {
            run.Watcher.OnFailing(error.Message);
            await GiveUp();
            throw;
        }
        _begun.Clear();
        if (!run.Options.IsDryRun)
        {
            // An interrupted run may have left its throttles although nothing is left to move.
            await PutBackThrottles();
        }
    }

    /// <summary>Cancels this run's moves, which would otherwise go on without a throttle.</summary>
    private async EngineTask GiveUp()
    {
        try
        {
            var open = (await Moves()).Select(static it => it.Partition).Where(_begun.Contains);
            var targets =
                new Targets(open.ToDictionary(static it => it, static _ => (IReadOnlyList<int>?)null));
            if (targets.Count > 0 && run.Announce($"cancel the moves of {targets.Count} partitions"))
            {
                Queries.Require(
                    await Queries.Admin.Partitions.Reassign(targets, ClusterQueries.ChangeTimeoutMs));
            }
            await PutBackThrottles();
        }
        catch (MaintenanceException error)
        {
            run.Note($"moves and their throttles may remain until you run this again: {error.Message}");
        }
    }

    /// <summary>The moves of an interrupted run would otherwise keep that run's rate.</summary>
    private EngineTask TakeOverThrottles() =>
        run.Until(ProcedureRun.StepMs, StopCause.Refused, "cannot throttle", async () =>
        {
            if (!run.Options.IsDryRun && await _throttles.Replaced() is [_, ..] notes)
            {
                var answering = Answering(await health.LookOnce());
                await _throttles.SetRates(notes.Select(static it => it.Broker).Intersect(answering));
            }
            return null;
        });

    private EngineTask PutBackThrottles() =>
        run.Until(ProcedureRun.StepMs, StopCause.Refused, "cannot put back the throttles", async () =>
        {
            Invariant.Assert(!run.Options.IsDryRun);
            await _throttles.PutBack(await health.LookOnce());
            return null;
        });

    /// <summary>
    /// Returns false if a new plan is needed. A broker may list the old and the new replicas of a move that
    /// the controller has just ended, and a plan from that list has too many replicas.
    /// </summary>
    private async EngineTask<bool> TryMove(int? without, bool isFirst)
    {
        await AwaitMoves(except: without);
        var now = await health.Look();
        var survey = await run.Ask(() => LayoutSurvey.Ask(Queries, GoalOf(without)));
        Targets targets;
        try
        {
            targets = Plan(now, survey, without);
        }
        catch (MaintenanceException) when (isFirst)
        {
            return false;
        }
        foreach (var (partition, replicas) in targets)
        {
            run.Watcher.OnPlanned(partition, replicas!);
        }
        if (targets.Count == 0
            || !run.Announce($"move the replicas of {Nouns.Count(targets.Count, "partition")}"))
        {
            return true;
        }
        var isOutdated = false;
        await run.Until(ProcedureRun.StepMs, StopCause.Refused, "cannot move the replicas", async () =>
        {
            var refused = await Begin(survey.WithoutMoves(), targets);
            isOutdated = refused.RemoveAll(static it => it.Error == ErrorCode.InvalidReplicationFactor) > 0;
            return refused is [var first, ..]
                ? $"{first.Partition}: {Queries.WordsOf(first.Error, first.Message)}"
                : null;
        });
        await AwaitMoves(except: without);
        return !isOutdated;
    }

    private static IEnumerable<int> Answering(HealthCheck now) =>
        now.Running.Select(static it => it.Id.Value).Where(id => !now.Misses(id));

    private BalanceGoal GoalOf(int? without) => new()
    {
        Drains = without is { } broker ? [new(broker)] : [],
        IsByCount = without is null,
        IgnoresRacks = run.Options.IgnoresRacks,
    };

    /// <summary>Returns the new replicas of the partitions that change.</summary>
    private Targets Plan(HealthCheck now, LayoutSurvey survey, int? without)
    {
        var (goal, targets) = (GoalOf(without), new Targets());
        var layout = survey.WithoutMoves().Layout(goal);

        // A move between the directories of a broker is no obstacle.
        layout =
            layout with { Partitions = [.. layout.Partitions.Select(it => it with { IsMoving = false })] };
        var planned = layout.Brokers.Any(it => it.Id == (without ?? it.Id))
            ? ReplicaPlanner.Plan(layout, goal).After
            : [];
        var full = now.NodesWith(static it => it.LacksRoom);
        foreach (var partition in planned)
        {
            List<int> replicas = [.. partition.Replicas.Select(static it => it.Broker)];
            if (replicas.SequenceEqual(survey.Partitions[partition.Name].Replicas))
            {
                continue;
            }

            // A move ends only when all its targets are in sync, also those that it keeps.
            if (full.FindIndex(replicas.Contains) is >= 0 and var index)
            {
                run.Note($"broker {full[index]} is full, so the partitions that it keeps do not move. "
                    + "Run this again when it has room");
            }
            else
            {
                targets[partition.Name] = replicas;
            }
        }
        return targets;
    }

    /// <summary>Returns the refused moves.</summary>
    private async EngineTask<List<PartitionOutcome>> Begin(LayoutSurvey before, Targets targets)
    {
        Invariant.Assert(!run.Options.IsDryRun);
        var moves =
            from it in targets
            let present = before.Partitions[it.Key].Replicas
            select new ReassignmentDescription(
                it.Key, [.. present.Union(it.Value)], [.. it.Value.Except(present)], []);
        _begun.UnionWith(targets.Keys);
        await _throttles.Set(moves, Answering(await health.LookOnce()));
        var admin = Queries.Admin.Partitions;
        var result = await admin.Reassign(targets, ClusterQueries.ChangeTimeoutMs, mayChangeFactor: false);
        if (result.Error == ErrorCode.UnsupportedVersion)
        {
            result = await admin.Reassign(targets, ClusterQueries.ChangeTimeoutMs);    // before Kafka 4.1
        }

        // A topic may have been deleted since the plan.
        return Queries.Require(result).ToList()
            .FindAll(static it => it.Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition));
    }

    /// <summary>
    /// Copying may take any time, so the limit holds only while a move needs a node that is down.
    /// </summary>
    /// <param name="except">The moves onto this broker do not count, because the plan replaces them.</param>
    private async EngineTask AwaitMoves(int? except)
    {
        var movingAt = Queries.Shard.Now;
        while (!run.Options.IsDryRun)
        {
            var targets = (await Moves()).Select(static it => it.Replicas.Except(it.Removing).ToList())
                .Where(it => !it.Contains(except ?? -1)).ToList();
            if (targets.Count == 0)
            {
                return;
            }
            var blocking = (await health.Look()).Problems.FindAll(it => it.Kind == ClusterProblem.Unavailable
                || ((it.IsDown || it.LacksRoom || it.NeedsRestart)
                    && targets.Exists(target => target.Contains(it.Node!.Value))));
            movingAt = blocking.Count == 0 ? Queries.Shard.Now : movingAt;
            if (Queries.Shard.Now.MsSince(movingAt) > run.Options.WaitMs)
            {
                throw new MaintenanceException(
                    StopCause.MovesStuck, $"the replicas cannot move: {HealthWaits.WordsOf(blocking)}");
            }
            run.Watcher.OnWaiting($"{targets.Count} partitions are moving");
            await Queries.Shard.Delay(PollMs);
        }
    }

    private EngineTask<IReadOnlyList<ReassignmentDescription>> Moves() => run.Ask(async () =>
        Queries.Require(await Queries.Admin.Partitions.ListReassignments(ClusterQueries.TimeoutMs)));
}
