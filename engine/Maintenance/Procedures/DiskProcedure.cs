using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Node.Settings;

namespace Testbed.Maintenance.Procedures;

/// <summary>Restarts a node with an empty disk, if the other nodes have everything that it has.</summary>
internal sealed class DiskProcedure(ProcedureRun run, HealthWaits health, ProcedureSteps steps)
{
    public const string Name = "replace-disk";

    private readonly HarmGate _gate = new(run, health);
    private bool _hasLastCopy;    // at the latest look after the stop

    /// <summary>
    /// True if the operator has checked that the node knows the cluster's id without its disk.
    /// </summary>
    public bool KnowsClusterId { get; init; }

    public async EngineTask Run(int node)
    {
        var first = await health.LookAtAll(mayBeSilent: node);
        await run.Claimed(Name, node, async claim =>
        {
            var now = await health.Look();
            var listener = claim?.Inherited?.Detail ?? await ListenerOf(node, now);
            if (claim?.Inherited is { Step: ClaimStep.Starting } && LacksOnlyVote(now, node, listener))
            {
                run.Note($"an interrupted run has already replaced the disk of node {node}");
            }
            else
            {
                await Check(node, now, isContinued: claim?.Inherited is not null);
                await Replace(node, claim, listener);
            }
            var voter = listener is null ? null : Listener.TryParse(listener);
            await (voter is null ? health.UntilBack(node) : RestoreVote(node, voter));
            return true;
        });
        await health.UntilHealthy(first.NodesWith(it => it.NeedsRestart && it.Node != node), false);
        await steps.ElectPreferredLeaders();
        await steps.ForgetFinished();
    }

    /// <summary>
    /// Only a running node shows that its disk is the new one. If it is down or its disk has failed, the note
    /// may be that of an earlier disk.
    /// </summary>
    private static bool LacksOnlyVote(HealthCheck now, int node, string? listener) =>
        listener is not null && now.Observer(node) is { } observer
        && now.Voter(node)?.Directory != observer.Directory
        && !now.Problems.Exists(it => it.Node == node && it.Kind != ClusterProblem.VoterReplaced);

    /// <summary>Returns the listener of a voter of a dynamic quorum; otherwise null.</summary>
    private async EngineTask<string?> ListenerOf(int node, HealthCheck now)
    {
        if (now.Voter(node) is not { } voter || !await steps.IsQuorumDynamic())
        {
            return null;
        }
        return voter.Endpoints is [var (name, address), ..]
            ? $"{name}://{address}"
            : throw new MaintenanceException(
                StopCause.Unknown, $"the quorum does not name the listener of voter {node}");
    }

    private async EngineTask Check(int node, HealthCheck now, bool isContinued)
    {
        await _gate.RequireCopies(node);
        HealthWaits.RequireOthersRunning(now, node);
        if (!isContinued)
        {
            HealthWaits.RequireMember(now, node);
        }
        if (now.Voter(node) is not null && now.Quorum!.Voters.Count < 3)
        {
            throw new MaintenanceException(
                StopCause.TooFewVoters,
                $"the other voters are no majority without node {node}. Add controllers first");
        }
        var settings = await SettingsOf(node, now);
        if (!KnowsClusterId && !isContinued)
        {
            RequireClusterId(node, now, settings);
        }
        RequireOtherController(node, now, settings);

        await _gate.RequireReturn([node], getsDirectories: true);
        if (!run.Options.IsDryRun)
        {
            await _gate.VerifyCopies(node);
        }
        await run.Until(run.Options.WaitMs, StopCause.NotHealthy, $"node {node} may not stop", async () =>
            HealthWaits.WordsOf((await steps.CheckStop(node, triesRestarts: false, broken: [])).Obstacles));
    }

    private async EngineTask Replace(int node, ClusterClaim? claim, string? listener)
    {
        var isDown = (await health.Look()).Misses(node);
        var wasStopped = isDown && claim?.Inherited?.Step is ClaimStep.Stopped or ClaimStep.Starting;
        await run.RequireClaim(claim, wasStopped ? ClaimStep.Stopped : ClaimStep.Stopping, listener);
        await run.Commands.Stop(node, isOwed: !isDown, mayFail: wasStopped);
        try
        {
            await run.RequireClaim(claim, ClaimStep.Stopped);
            await health.UntilMissed(node);
            await run.Until(
                ProcedureRun.StepMs, StopCause.NotHealthy, "its data is still needed", () => Need(node));
            await run.RequireClaim(claim, ClaimStep.Stopped);
        }
        catch (MaintenanceException error)
        {
            throw new MaintenanceException(
                _hasLastCopy ? StopCause.LastCopy : error.Cause,
                $"the disk of node {node} is untouched, because {error.Message}");
        }
        run.Note($"if the disk has __cluster_metadata-0, all log directories of node {node} must be emptied; "
            + "other nodes have their data");
        Invariant.Assert(!_hasLastCopy);
        await run.Commands.Run(NodeAction.ReplaceDisk, node);

        // Without this note, the next run would only replace the disk once more.
        _ = claim is null || await claim.Note(ClaimStep.Starting);
        await run.Commands.Start(node);
    }

    /// <summary>
    /// Returns why the stopped node's disk is needed, or null. A response that no longer lists the broker is
    /// newer than its stop, so each member of an ISR in it has all committed records.
    /// </summary>
    private async EngineTask<string?> Need(int node)
    {
        var voters = await VoterProbe.Run(run.Queries, except: node);
        if (voters.All.Except([node, .. voters.Live]).ToList() is [var silent, ..])
        {
            return $"controller {silent} does not keep up";
        }
        var survey = await IsrSurvey.Run(run.Queries);
        var lastCopies = _gate.LastCopies(survey, node);
        _hasLastCopy = lastCopies is not null;
        return survey.Listed.Contains(node) ? $"broker {node} is not fenced yet" : lastCopies;
    }

    /// <summary>Only a running broker shows its settings.</summary>
    private async EngineTask<ILookup<string, string?>> SettingsOf(int node, HealthCheck now)
    {
        var settings = now.IsRunningBroker(node) && !now.Misses(node)
            ? await run.Ask(() => run.Queries.SettingsOf(node))
            : [];
        return settings.ToLookup(static it => it.Name, static it => it.Value, StringComparer.Ordinal);
    }

    /// <summary>
    /// The first node of a cluster that has grown may still name only itself. On an empty disk it would then
    /// not find the other controllers.
    /// </summary>
    private static void RequireOtherController(int node, HealthCheck now, ILookup<string, string?> settings)
    {
        const string Bootstrap = "controller.quorum.bootstrap.servers";
        if (now.Voter(node) is { Endpoints: [var (_, own), ..] } && settings[Bootstrap].Contains($"{own}"))
        {
            throw new MaintenanceException(
                StopCause.NoClusterId,
                $"node {node} names only itself in {Bootstrap}, so it could not find the cluster with an "
                    + "empty disk. Add the other controllers to that setting, and restart the node first");
        }
    }

    /// <summary>On an empty disk, a node without the id fails to start.</summary>
    private static void RequireClusterId(int node, HealthCheck now, ILookup<string, string?> settings)
    {
        if (!settings["cluster.id"].Contains(now.ClusterId))
        {
            throw new MaintenanceException(
                StopCause.NoClusterId,
                $"node {node} does not show the setting cluster.id={now.ClusterId}, which it needs to return "
                    + "with an empty disk. Add it to the node's settings, and run this again with "
                    + "--knows-cluster-id. A cluster that derives "
                    + "its id from controller.quorum.voters needs only that flag");
        }
    }

    /// <summary>
    /// A dynamic quorum knows a voter by the id of its metadata directory. With a new one, the node returns
    /// as an observer.
    /// </summary>
    private async EngineTask RestoreVote(int node, Listener listener)
    {
        HealthCheck? now = null;
        await run.Until(run.Options.WaitMs, StopCause.NotReturned, $"see the log of node {node}", async () =>
        {
            var voters = await VoterProbe.Run(run.Queries, except: node);
            now = await health.LookOnce();
            return now.Observer(node) is not null || voters.Live.Contains(node)
                ? null
                : "it has not reached the quorum";
        });
        if (now is null)
        {
            run.Announce($"make node {node} a voter again, if it has a new metadata directory");
        }
        else if (now.Observer(node) is { } observer && now.Voter(node)?.Directory != observer.Directory)
        {
            if (now.Voter(node) is { } old)
            {
                await steps.RemoveVoter(node, old.Directory);
            }
            await steps.AddVoter(node, listener);
        }
    }
}
