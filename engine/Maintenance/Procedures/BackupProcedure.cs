using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Wire;

namespace Testbed.Maintenance.Procedures;

/// <summary>Stops all nodes, saves or restores the directories of each, and starts them again.</summary>
/// <remarks>
/// The directories fit together only if no node runs between the first copy and the last. A stopped cluster
/// cannot remember a step, so a run after an interruption begins again, and copies all nodes.
/// </remarks>
/// <param name="run">The common steps.</param>
/// <param name="health">The looks at the cluster.</param>
/// <param name="copy">Backup or Restore.</param>
internal sealed class BackupProcedure(ProcedureRun run, HealthWaits health, NodeAction copy)
{
    public const string Unlisted = "the cluster does not answer, so make sure that you have named all nodes";

    private const string BackupName = "backup";
    private const string RestoreName = "restore";
    private const string BegunName = "restore-begun";
    private const long SilenceMs = 3_000;

    /// <summary>True if the operator confirms that a silent cluster is down, and not elsewhere.</summary>
    public bool MayBeDown { get; init; }

    private string Name => copy == NodeAction.Backup ? BackupName : RestoreName;

    public async EngineTask Run(IReadOnlyList<int> nodes)
    {
        if (await TryLook() is not { } first)
        {
            run.Note(Unlisted);

            // A silent cluster does not tell which nodes run, so a backup starts all, also after a failure.
            await StopAll([.. nodes], down: nodes, owed: copy == NodeAction.Backup ? [.. nodes] : []);
            await Copy([.. nodes], started: [.. nodes], begun: null);
            await ForgetClaims();
            return;
        }
        RequireAll(first, nodes);
        await run.Claimed(Name, nodes[0], async claim =>
        {
            // A backup does not start a node that it takes for down.
            var now = await health.LookAfterStart(
                it => copy == NodeAction.Backup && nodes.Any(it.Misses), "a node is down, or still starts");
            RequireAll(now, nodes);

            // A broker needs the quorum for a clean shutdown.
            List<int> ordered = [.. nodes.OrderBy(id => now.Voter(id) is not null)];
            var down = ordered.FindAll(now.Misses);
            var owed = ordered.FindAll(
                id => !down.Contains(id) || claim?.Inherited?.Nodes.Contains(id) == true);
            await new HarmGate(run, health).RequireReturn(nodes, getsDirectories: copy == NodeAction.Restore);
            await run.RequireClaim(claim, ClaimStep.Stopping, string.Join(',', owed));
            var begun = await NoteRestore(nodes[0]);
            await StopAll(ordered, down, owed);
            await Copy(ordered, started: copy == NodeAction.Backup ? owed : ordered, begun);
            if (copy == NodeAction.Restore)
            {
                await ForgetClaims();
            }
            return true;
        });
    }

    /// <summary>Returns null if the cluster is down, as after a disaster or an interruption.</summary>
    private async EngineTask<HealthCheck?> TryLook()
    {
        try
        {
            return await health.Look();
        }
        catch (MaintenanceException error) when (run.Queries.Client.LoginProblem is null)
        {
            const string Advice = "If it is down, and you have named all nodes, add --cluster-is-down";
            return MayBeDown
                ? null
                : throw new MaintenanceException(error.Cause, $"{error.Message.TrimEnd('.')}. {Advice}");
        }
    }

    /// <summary>A node that is down may have been added after the backup, and then has no archive.</summary>
    private void RequireAll(HealthCheck now, IReadOnlyList<int> nodes)
    {
        foreach (var node in now.Members.Except(nodes))
        {
            if (copy == NodeAction.Backup || !now.Misses(node))
            {
                throw new MaintenanceException(
                    StopCause.NodeLeftOut, $"a {Name} needs all nodes, and you have not named node {node}");
            }
            run.Note($"node {node} is down, and is not restored. Never start it from its old directories");
        }
        foreach (var node in nodes.Where(id => !now.IsMember(id)))
        {
            run.Note($"the running cluster has no node {node}");
        }
    }

    /// <summary>
    /// Writes a note that no backup has. It is gone afterwards, unless a node is not restored.
    /// </summary>
    private async EngineTask<ClaimEntry?> NoteRestore(int node)
    {
        if (copy == NodeAction.Backup || run.Options.IsDryRun)
        {
            return null;
        }
        var note = new ClaimEntry(ClaimEntry.Nobody, BegunName, node, ClaimStep.Stopping)
        {
            Beat = 1 + run.Queries.Shard.Random(BegunName).Below(int.MaxValue),
        };
        await run.Until(ProcedureRun.StepMs, StopCause.Refused, "cannot note the restore", async () =>
            await run.Claims.Write(note) is not ErrorCode.None and var error ? error.KafkaName() : null);
        return note;
    }

    private async EngineTask StopAll(List<int> nodes, IReadOnlyList<int> down, List<int> owed)
    {
        foreach (var node in nodes)
        {
            await run.Commands.Stop(node, owed.Contains(node), mayFail: down.Contains(node));
        }
        await run.Until(
            ProcedureRun.StepMs, StopCause.NotMissed, "check the command that stops a node", Answering);
    }

    private async EngineTask Copy(List<int> nodes, List<int> started, ClaimEntry? begun)
    {
        try
        {
            foreach (var node in nodes)
            {
                await run.Commands.Run(copy, node);
            }
        }
        catch (MaintenanceException error)
        {
            var result = copy == NodeAction.Backup
                ? "the backup is incomplete"
                : "start no node until this command has restored all";
            throw new MaintenanceException(error.Cause, $"{result}: {error.Message}");
        }
        await run.Commands.StartAll(Enumerable.Reverse(started));
        if (nodes.Except(started).ToList() is [_, ..] left)
        {
            run.Note($"node {string.Join(", ", left)} was down before the backup, and is not started");
            foreach (var node in started)
            {
                await health.UntilBack(node);
            }
            return;
        }
        await RequireRestored(begun);    // a mixture may never become healthy
        await health.UntilRestored();
        await RequireRestored(begun);
    }

    private async EngineTask RequireRestored(ClaimEntry? begun)
    {
        if (begun is null)
        {
            return;
        }
        await run.Until(run.Options.WaitMs, StopCause.NotReturned, "see the logs of the nodes", async () =>
        {
            var leader = (await health.LookOnce()).Quorum!.Leader;
            return (await run.Claims.Read()).Contains(begun)
                ? throw new MaintenanceException(
                    StopCause.NotRestored,
                    "the cluster has the metadata from before the restore, so a node has kept its "
                        + $"directories, probably node {leader}. Check the paths in --restore, and run "
                        + "this again")
                : null;
        });
    }

    /// <summary>
    /// The metadata has the claim of an interrupted run, or that under which a restored backup was made.
    /// </summary>
    private async EngineTask ForgetClaims()
    {
        var entries = run.IsPretending ? [] : await run.Ask(run.Claims.Read);
        var own = entries.Where(static it => it.Procedure is BackupName or RestoreName or BegunName);
        foreach (var entry in own)
        {
            await run.Claims.Remove(entry);
        }
    }

    private async EngineTask<string?> Answering() => (await run.Queries.Admin.DescribeCluster(SilenceMs)).IsOk
        ? "a broker still answers"
        : null;
}
