using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Maintenance.Procedures;

/// <summary>The changes that several procedures make. Each can be repeated after a lost response.</summary>
internal sealed class ProcedureSteps(ProcedureRun run, HealthWaits health)
{
    private const long TimeoutMs = ClusterQueries.ChangeTimeoutMs;

    private ClusterQueries Queries => run.Queries;

    /// <summary>Returns the verdict, and tells the operator its warnings if it allows the stop.</summary>
    public async EngineTask<StopVerdict> CheckStop(int node, bool triesRestarts, IReadOnlyList<int> broken)
    {
        run.Watcher.OnChecking(node);
        var verdict =
            await new StopCheck(Queries, node) { TriesRestarts = triesRestarts, Broken = broken }.Run();
        if (verdict.Obstacles.Count == 0)
        {
            verdict.Warnings.ForEach(it => run.Note(it.Words));
            verdict.Unchecked.ForEach(it => run.Note($"not checked on {it.Words}"));
            run.Watcher.OnAllowed(node, verdict);
        }
        return verdict;
    }

    public async EngineTask<FeatureLevels> Levels() => await run.Ask(
        async () => Queries.Require(await Queries.Admin.Features.Describe(ClusterQueries.TimeoutMs)));

    public async EngineTask<bool> IsQuorumDynamic() =>
        (await Levels()).Features.Any(static it => it is { Name: Features.KraftVersion, Finalized: > 0 });

    public async EngineTask RequireDynamicQuorum()
    {
        if (!await IsQuorumDynamic())
        {
            throw new MaintenanceException(
                StopCause.StaticQuorum,
                "the voters of a static quorum cannot change. docs/operating/cluster.md has a dynamic one");
        }
    }

    public EngineTask AddVoter(int node, Listener listener) => Change($"make node {node} a voter", async () =>
    {
        var now = await health.LookOnce();
        if (now.Voter(node) is not null)
        {
            return null;
        }
        if (now.Observer(node) is not { } observer)
        {
            return $"controller {node} does not follow the quorum; see its log";
        }
        Queries.Require(await Queries.Admin.Voters.Add(observer, listener.Name, listener.Address, TimeoutMs));
        return null;
    });

    /// <param name="node">The voter's id.</param>
    /// <param name="directory">If given, a voter with another directory is a new one, and stays.</param>
    public EngineTask RemoveVoter(int node, Uuid? directory = null) =>
        Change($"remove node {node} from the voters", async () =>
        {
            var voter = (await health.LookOnce()).Voter(node);
            if (voter is not null && (directory ?? voter.Directory) == voter.Directory)
            {
                Queries.Require(await Queries.Admin.Voters.Remove(voter, TimeoutMs));
            }
            return null;
        });

    public EngineTask Unregister(int broker) => Change($"unregister broker {broker}", async () =>
    {
        var now = await health.LookOnce();
        if (now.IsRunningBroker(broker))
        {
            return $"broker {broker} still seems to run";
        }
        if (now.IsBroker(broker))
        {
            Queries.Require(await Queries.Admin.UnregisterBroker(new NodeId(broker), TimeoutMs));
        }
        return null;
    });

    public EngineTask ElectPreferredLeaders() => Change("elect the preferred leaders", async () =>
    {
        var outcomes = Queries.Require(
            await Queries.Admin.Partitions.ElectLeaders(LeaderElectionType.Preferred, null, TimeoutMs));
        var failed =
            outcomes.Where(static it => it.Error is not (ErrorCode.None or ErrorCode.ElectionNotNeeded)
            && it.Message?.EndsWith(UnfitLeaders.Cordoned, StringComparison.Ordinal) != true);
        if (failed.FirstOrDefault() is not { } first)
        {
            return null;
        }
        var broken = (await health.LookOnce()).NodesWith(static it =>
            it.Kind is NodeTrouble.DiskFull or NodeTrouble.DirectoryOffline or NodeTrouble.ReplicaOffline);
        if (broken.Count == 0)
        {
            return $"{first.Partition}: {Queries.WordsOf(first.Error, first.Message)}";
        }
        run.Note($"broker {string.Join(", ", broken)} will lead its partitions only after a repair");
        return null;
    });

    /// <summary>Forgets the steps of interrupted runs whose nodes the operator has brought back.</summary>
    public async EngineTask ForgetFinished()
    {
        if (!run.Options.IsDryRun)
        {
            await run.Ask(async () =>
            {
                await run.Claims.ForgetEnded();
                return true;
            });
        }
    }

    public async EngineTask Change(string action, Func<EngineTask<string?>> attempt)
    {
        if (run.Announce(action))
        {
            await run.Until(ProcedureRun.StepMs, StopCause.Refused, $"cannot {action}", attempt);
        }
    }
}
