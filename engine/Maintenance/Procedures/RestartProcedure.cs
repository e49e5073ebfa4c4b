using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;

namespace Testbed.Maintenance.Procedures;

/// <summary>Restarts nodes one at a time, and lets the operator upgrade each while it is stopped.</summary>
/// <remarks>
/// After an interruption it first brings back the node that it has left stopped. It then restarts all the
/// others, because it cannot know whether an earlier run has installed the same program.
/// </remarks>
internal sealed class RestartProcedure(ProcedureRun run, HealthWaits health, ProcedureSteps steps)
{
    public const string Name = "restart";

    public bool Upgrades { get; init; }

    /// <summary>The release of Kafka that the upgrade installs, or null.</summary>
    public KafkaLimits? Kafka { get; init; }

    public async EngineTask Run(IReadOnlyList<int> nodes)
    {
        var first = await FirstLook();
        await RequireReadable();
        var rest = nodes.ToList();
        rest.ForEach(node => HealthWaits.RequireMember(first, node));
        foreach (var node in (await run.Unfinished(Name)).Where(rest.Contains))
        {
            if (await run.Claimed(Name, node, claim => Continue(node, claim)))
            {
                rest.Remove(node);
            }
        }

        // Broken brokers go first, because their replicas return only after a restart.
        var broken = first.NodesWith(static it => it.NeedsRestart).FindAll(rest.Contains);
        foreach (var node in rest.OrderByDescending(broken.Contains).ToList())
        {
            await run.Until(
                run.Options.WaitMs,
                StopCause.NotHealthy,
                $"stopped, because the cluster is not healthy enough to stop node {node}",
                () => TryRestart(node, broken));
            broken.Remove(node);
            await AnnounceOnly(node);
        }
        await health.UntilHealthy([], health.TriesRestarts);
        await steps.ElectPreferredLeaders();
        await steps.ForgetFinished();
    }

    /// <summary>With one or two voters, the stopped node takes the quorum and its notes along.</summary>
    private async EngineTask<HealthCheck> FirstLook()
    {
        try
        {
            return await health.LookAtAll();
        }
        catch (MaintenanceException error) when (run.Queries.Client.LoginProblem is null)
        {
            const string Advice = "If an interrupted run has left a node stopped, start it first";
            throw new MaintenanceException(error.Cause, $"{error.Message.TrimEnd('.')}. {Advice}");
        }
    }

    /// <summary>The wait holds no claim, because another procedure may be the remedy.</summary>
    private async EngineTask<string?> TryRestart(int node, List<int> broken)
    {
        await health.UntilHealthy(broken, triesRestarts: false);
        return await run.Claimed(Name, node, async claim =>
        {
            await RequireReadable();
            var verdict = await steps.CheckStop(node, health.TriesRestarts, broken);
            if (verdict.Obstacles.Count == 0 && claim is not null)
            {
                await Restart(node, claim, mayBeStopped: false);
            }
            return HealthWaits.WordsOf(verdict.Obstacles);
        });
    }

    /// <summary>An operator may raise a level or tier a topic at any time, so each stop needs this.</summary>
    private async EngineTask RequireReadable()
    {
        if (Kafka is not null)
        {
            var names = (await health.Look()).Topics.Select(static it => it.Name);
            var configs = await run.Ask(() => run.Queries.Configs(names));
            Kafka.Require(await steps.Levels(), configs);
        }
    }

    private async EngineTask AnnounceOnly(int node)
    {
        if (run.Options.IsDryRun)
        {
            await Restart(node, claim: null, mayBeStopped: false);
        }
    }

    /// <summary>Returns false if the node runs, so that it takes its ordinary turn.</summary>
    private async EngineTask<bool> Continue(int node, ClusterClaim? claim)
    {
        if (claim is { Inherited: null } || !(await health.Look()).Misses(node))
        {
            return false;
        }
        run.Note($"an interrupted run has left node {node} stopped, so it goes first");
        await Restart(node, claim, mayBeStopped: true);
        return true;
    }

    private async EngineTask Restart(int node, ClusterClaim? claim, bool mayBeStopped)
    {
        await run.RequireClaim(claim, ClaimStep.Stopping);
        await run.Commands.Stop(node, isOwed: true, mayFail: mayBeStopped);
        await health.UntilMissed(node);
        if (Upgrades)
        {
            await run.Commands.Run(NodeAction.Upgrade, node);
        }
        await run.Commands.Start(node);
        await health.UntilBack(node);
    }
}
