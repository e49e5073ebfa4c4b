using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Maintenance.Procedures;

/// <summary>The looks at a cluster's health that the procedures share.</summary>
internal sealed class HealthWaits(ProcedureRun run)
{
    /// <summary>These endanger no step, and a procedure is often their remedy.</summary>
    private static readonly ImmutableArray<string> Harmless =
    [
        NodeTrouble.DiskAlmostFull, NodeTrouble.DiskFull, NodeTrouble.ReplicaLacksRoom,
        NodeTrouble.TaskStopped, NodeTrouble.StoreSlow, NodeTrouble.ObjectDamaged,
        NodeTrouble.DeadLettersBlocked, NodeTrouble.CertificateExpired, NodeTrouble.ClientsRefused,
    ];

    private List<string> _storeKinds = [];

    public bool TriesRestarts => !run.Options.IgnoredKinds.Contains(NodeTrouble.RestartBlocked);

    private ClusterQueries Queries => run.Queries;

    public static void RequireMember(HealthCheck health, int node)
    {
        if (!health.IsMember(node))
        {
            throw new MaintenanceException(StopCause.NoSuchNode, $"the cluster has no node {node}");
        }
    }

    public static List<ClusterProblem> OthersDown(HealthCheck health, int node) =>
        health.Problems.FindAll(it => it.IsDown && it.Node != node);

    public static void RequireOthersRunning(HealthCheck health, int node)
    {
        if (OthersDown(health, node) is [var first, ..])
        {
            throw new MaintenanceException(
                StopCause.OtherNodeDown,
                $"this needs all nodes other than {node}, but {first.Words}. {first.Fix}");
        }
    }

    /// <summary>
    /// Returns the cluster's state, in which at least the brokers and the quorum are known.
    /// </summary>
    public EngineTask<HealthCheck> Look() => run.Ask(LookOnce);

    /// <summary>Gives a node that may still be starting a short time to appear.</summary>
    /// <param name="lacksNode">Whether a look does not show that node.</param>
    /// <param name="words">Tells the operator why the procedure waits.</param>
    public async EngineTask<HealthCheck> LookAfterStart(Func<HealthCheck, bool> lacksNode, string words)
    {
        const long StartMs = 10_000;
        const long LookMs = 500;
        var deadline = Queries.Shard.Now.PlusMs(StartMs);
        var now = await Look();
        while (lacksNode(now) && Queries.Shard.Now < deadline)
        {
            run.Watcher.OnWaiting(words);
            await Queries.Shard.Delay(LookMs);
            now = await Look();
        }
        return now;
    }

    /// <exception cref="MaintenanceException">The brokers or the quorum are unknown.</exception>
    public async EngineTask<HealthCheck> LookOnce() => Without(
        await HealthCheck.Run(Queries),
        static it => it.Kind is ClusterProblem.ClusterUnknown or ClusterProblem.QuorumUnknown);

    /// <summary>
    /// The first look of each procedure. A check of the partitions proves nothing if ACLs hide some, and only
    /// a user who may see all names learns that one is free.
    /// </summary>
    /// <param name="mayBeSilent">A sick node that the procedure is to replace.</param>
    public async EngineTask<HealthCheck> LookAtAll(int mayBeSilent = -1)
    {
        var free = $"no-such-topic-{Queries.Shard.Random("free-topic").Below(int.MaxValue)}";
        var described = await run.Ask(async () =>
            Queries.Require(await Queries.Admin.DescribeTopics([free], ClusterQueries.TimeoutMs)));
        if (described[0].Error == ErrorCode.TopicAuthorizationFailed)
        {
            throw new MaintenanceException(
                StopCause.Unknown, "this user may not see all of the cluster. Use a super user");
        }
        var health = await run.Ask(
            async () =>
                Without(await HealthCheck.Run(Queries), it => it.IsUnknown && it.Node != mayBeSilent));

        // A problem of the object store counts only if it begins later, as with wrong new keys.
        _storeKinds = [.. health.Problems.Select(static it => it.Kind).Where(HealthRules.IsOfStore)];
        return health;
    }

    /// <summary>Returns what would keep the running nodes from restarting.</summary>
    public async EngineTask<List<ClusterProblem>> RestartObstacles(IReadOnlyList<int> mayBeSilent) =>
        !TriesRestarts ? [] : await run.Ask(async () =>
        {
            var health = await (await LookOnce()).WithRestarts();
            return WordsOf(health.Unanswered.FindAll(it => !mayBeSilent.Contains(it.Node ?? -1))) is { } words
                ? throw new MaintenanceException(StopCause.Unknown, words)
                : health.Problems.FindAll(static it => it.Kind == NodeTrouble.RestartBlocked);
        });

    /// <param name="broken">The running brokers whose directories and replicas do not count.</param>
    /// <param name="triesRestarts">Whether each node must also be able to restart.</param>
    public EngineTask UntilHealthy(IReadOnlyList<int> broken, bool triesRestarts)
    {
        List<string> kinds = [.. Harmless, .. _storeKinds, .. run.Options.IgnoredKinds];
        var filter = new HealthFilter(triesRestarts ? kinds : [.. kinds, NodeTrouble.RestartBlocked], broken);
        return run.Until(
            run.Options.WaitMs,
            StopCause.NotHealthy,
            "stopped, because the cluster is not healthy",
            async () => WordsOf((await filter.Check(Queries, isLast: false)).Problems));
    }

    /// <summary>Only the operator can decide a conflict with the object store.</summary>
    public async EngineTask UntilRestored()
    {
        _storeKinds = [.. HealthRules.Kinds.Where(HealthRules.IsOfStore)];
        await UntilHealthy([], triesRestarts: false);
        var problems = run.IsPretending ? [] : (await Look()).Problems;
        if (WordsOf(problems.FindAll(static it => HealthRules.IsOfStore(it.Kind))) is { } words)
        {
            run.Note(words);
        }
    }

    /// <summary>Shows that the operator's command has stopped this very node.</summary>
    public EngineTask UntilMissed(int node) => run.Until(
        ProcedureRun.StepMs,
        StopCause.NotMissed,
        $"the cluster has not missed node {node}. Check the command that stops it",
        async () =>
            await HealthCheck.Run(Queries) is var health && (health.Quorum is null || health.Misses(node))
            ? null
            : $"node {node} still seems to run");

    public EngineTask UntilBack(int node) => run.Until(
        run.Options.WaitMs,
        StopCause.NotReturned,
        $"stopped, because the cluster is not healthy. See the log of node {node}",
        async () => (await LookOnce()).Misses(node) ? $"node {node} has not returned" : null);

    /// <summary>Returns the advice for the first problem; null if there is none.</summary>
    public static string? WordsOf(List<ClusterProblem> problems) =>
        problems is [var first, ..] ? $"{first.Words}. {first.Fix}" : null;

    private static HealthCheck Without(HealthCheck health, Predicate<ClusterProblem> isUnknown) =>
        WordsOf(health.Problems.FindAll(isUnknown)) is { } words
            ? throw new MaintenanceException(StopCause.Unknown, words)
            : health;
}
