using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;

namespace Testbed.Maintenance.Procedures;

/// <summary>Moves all replicas away from a node, and can then remove it for good. It may be down.</summary>
internal sealed class RemoveProcedure(ProcedureRun run, HealthWaits health, ProcedureSteps steps)
{
    public const string Name = "remove";
    public const string DrainName = "drain";

    /// <summary>With controller.quorum.auto.join.enable, Kafka joins again within this time.</summary>
    private const long RejoinMs = 5_000;

    private readonly ReplicaSpreader _spreader = new(run, health);

    public async EngineTask Drain(int node)
    {
        HealthWaits.RequireMember(await health.LookAtAll(mayBeSilent: node), node);
        await run.Claimed(DrainName, node, async _ =>
        {
            if ((await health.Look()).IsBroker(node))
            {
                await RequireTargets(node);
                await _spreader.RequirePlan(node);
                await new BrokerCordon(run, health, steps, node).Set();
                await _spreader.Drain(node);
            }
            return true;
        });
    }

    public async EngineTask Run(int node)
    {
        var first = await health.LookAtAll(mayBeSilent: node);
        if (!first.IsMember(node) && !(await run.Unfinished(Name)).Contains(node))
        {
            throw new MaintenanceException(
                StopCause.NoSuchNode,
                $"the cluster has no node {node}. If an earlier run has removed it, nothing is left to do");
        }
        await run.Claimed(Name, node, claim => Remove(node, claim));
    }

    private async EngineTask<bool> Remove(int node, ClusterClaim? claim)
    {
        var now = await health.Look();
        HealthWaits.RequireOthersRunning(now, node);
        if (now.Voter(node) is not null)
        {
            await RequireQuorumWithout(node, now);
        }
        if (now.IsBroker(node))
        {
            await DrainClaimed(node);
            await new BrokerCordon(run, health, steps, node).Lift();    // a later broker may get this id
        }
        await RemoveVoter(node, claim);
        await Stop(node, claim);
        if (!run.IsPretending && (await health.Look()).Voter(node) is not null)
        {
            await steps.RemoveVoter(node);
        }
        if (now.IsBroker(node))
        {
            await Unregister(node);
        }
        await DrainLateReplicas(node);
        run.Commands.Release(node);

        // Only the claim tells a later run that the missing node is this procedure's work.
        var broken = (await health.Look()).NodesWith(static it => it.NeedsRestart);
        await health.UntilHealthy(broken, triesRestarts: false);
        return true;
    }

    private async EngineTask DrainClaimed(int node)
    {
        await RequireTargets(node);
        await _spreader.Drain(node);
    }

    private async EngineTask RequireTargets(int node)
    {
        var now = await health.Look();
        HealthWaits.RequireOthersRunning(now, node);
        if (now.Problems.Find(static it => it.Kind == ClusterProblem.Unavailable) is { } problem)
        {
            throw new MaintenanceException(
                StopCause.MovesStuck, $"a partition without a leader cannot be moved, and {problem.Words}");
        }
        if (now.Running.All(it => it.Id.Value == node))
        {
            throw new MaintenanceException(StopCause.TooFewBrokers, "no other broker is running");
        }
    }

    /// <summary>The other voters may have to elect a leader, for which they open new connections.</summary>
    private async EngineTask RequireQuorumWithout(int node, HealthCheck now)
    {
        await steps.RequireDynamicQuorum();
        if (now.Quorum!.Voters.Count == 1)
        {
            throw new MaintenanceException(
                StopCause.TooFewVoters, $"node {node} is the only voter. Add another controller first");
        }
        var blocked = (await health.RestartObstacles(mayBeSilent: [node])).FindAll(it =>
            it.Peer is { } peer && now.Voter(peer) is not null && peer != node && it.Node != node);
        if (HealthWaits.WordsOf(blocked) is { } words)
        {
            throw new MaintenanceException(
                StopCause.NotHealthy,
                $"the other nodes could not form a quorum without node {node}: {words}");
        }
    }

    private async EngineTask RemoveVoter(int node, ClusterClaim? claim)
    {
        var now = await health.Look();
        if (now.Voter(node) is null)
        {
            return;
        }
        await run.Until(
            ProcedureRun.StepMs, StopCause.OtherNodeDown, $"the quorum needs node {node}", async () =>
            await VoterProbe.Run(run.Queries, except: node) is var voters
            && voters.All.Except([node, .. voters.Live]).ToList() is [var silent, ..]
                ? $"controller {silent} does not keep up"
                : null);
        await run.RequireClaim(claim, ClaimStep.Stopping);
        await steps.RemoveVoter(node);
        if (now.Quorum!.Voters.Count <= 2 && !run.IsPretending)
        {
            await run.Queries.Shard.Delay(RejoinMs);
        }
    }

    private async EngineTask Stop(int node, ClusterClaim? claim)
    {
        var wasStopping = claim?.Inherited is not null;
        await run.Until(run.Options.WaitMs, StopCause.NotHealthy, $"node {node} may not stop", async () =>
        {
            var now = await health.LookOnce();
            if (!now.IsMember(node))
            {
                return null;
            }
            if (await _spreader.MayHaveReplicas(node))
            {
                await DrainClaimed(node);
            }
            var verdict = await steps.CheckStop(node, triesRestarts: false, broken: []);
            if (verdict.GivesUpQuorum)
            {
                throw new MaintenanceException(
                    StopCause.TooFewVoters,
                    $"node {node} has joined again, and the quorum needs it. Restart it without "
                        + "controller.quorum.auto.join.enable, and run this again");
            }
            return verdict.GivenUp.Count > 0
                ? $"broker {node} has got a new replica"
                : HealthWaits.WordsOf(verdict.Obstacles);
        });
        await run.RequireClaim(claim, ClaimStep.Stopping);
        var isDown = (await health.Look()).Misses(node);
        await run.Commands.Stop(node, isOwed: !isDown, mayFail: wasStopping && isDown);
    }

    private async EngineTask Unregister(int node)
    {
        await run.Until(
            ProcedureRun.StepMs,
            StopCause.NotMissed,
            $"the cluster has not missed node {node}. Check the command that stops it",
            async () =>
                (await IsrSurvey.Run(run.Queries)).Listed.Contains(node) ? "it still seems to run" : null);
        await DrainLateReplicas(node);
        await steps.Unregister(node);
    }

    /// <summary>
    /// A broker can lead new topics until it is fenced, and gets replicas of them until it is unregistered.
    /// </summary>
    private async EngineTask DrainLateReplicas(int node)
    {
        if (!run.IsPretending && await _spreader.MayHaveReplicas(node))
        {
            try
            {
                await DrainClaimed(node);
            }
            catch (MaintenanceException error)
            {
                throw new MaintenanceException(
                    error.Cause,
                    $"broker {node} got a replica while it was stopping, and {error.Message}. Keep its disk, "
                        + "and run this again while it runs");
            }
        }
    }
}
