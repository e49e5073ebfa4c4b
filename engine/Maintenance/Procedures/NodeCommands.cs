using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;

namespace Testbed.Maintenance.Procedures;

/// <summary>
/// Runs the operator's commands, and after a failure starts the nodes that they have stopped.
/// </summary>
/// <remarks>
/// A node that was down before stays down, because the operator may have a reason. Once a command has begun
/// to overwrite data, no node is started, because its directories may be half done.
/// </remarks>
internal sealed class NodeCommands(ProcedureRun run, INodeControl nodes)
{
    /// <summary>The time in which the quorum misses a node that has ended.</summary>
    private const long SettleMs = HealthRules.VoterLagMsMax + 1_000;

    private const long ReturnMs = 30_000;

    private readonly SortedSet<int> _touched = [];
    private readonly SortedSet<int> _stopped = [];    // and not started since
    private readonly List<int> _owed = [];    // the stopped nodes that had run, in the order of their stops
    private int? _maybeStopped;    // it had run, and its stop has failed

    /// <summary>Whether a command has begun to replace the directories of a node.</summary>
    public bool HasOverwritten { get; private set; }

    /// <param name="node">The node.</param>
    /// <param name="isOwed">Whether it runs, or an interrupted run of this procedure has stopped it.</param>
    /// <param name="mayFail">Whether it is known to be down, which the command may call an error.</param>
    public async EngineTask Stop(int node, bool isOwed, bool mayFail)
    {
        if (await Attempt(NodeAction.Stop, node) is { } failure)
        {
            if (!mayFail)
            {
                _maybeStopped = isOwed ? node : null;
                _stopped.UnionWith(isOwed ? [] : [node]);
                throw new MaintenanceException(StopCause.CommandFailed, failure);
            }
            run.Note($"{failure}. The node was down already");
        }
        if (!run.Options.IsDryRun)
        {
            _stopped.Add(node);
            _owed.AddRange(isOwed ? [node] : []);
        }
    }

    /// <param name="node">The node.</param>
    /// <param name="isListed">
    /// Given if the node may run already, which the command may call an error. It asks the quorum.
    /// </param>
    public async EngineTask Start(int node, Func<EngineTask<bool>>? isListed = null)
    {
        _owed.Remove(node);
        if (await Attempt(NodeAction.Start, node) is not { } failure)
        {
            _stopped.Remove(node);
            return;
        }
        if (isListed is not null)
        {
            await run.Queries.Shard.Delay(SettleMs);
        }
        if (isListed is null || !await isListed())
        {
            throw new MaintenanceException(StopCause.CommandFailed, failure);
        }
        run.Note($"{failure}. An interrupted run has probably done that already");
    }

    /// <summary>Tries each node, also after a failure, and then throws the first.</summary>
    public async EngineTask StartAll(IEnumerable<int> ids)
    {
        MaintenanceException? first = null;
        foreach (var node in ids)
        {
            try
            {
                await Start(node);
            }
            catch (MaintenanceException error)
            {
                first ??= error;
            }
        }
        if (first is not null)
        {
            throw first;
        }
    }

    /// <summary>Runs a command for a stopped node.</summary>
    public async EngineTask Run(NodeAction action, int node)
    {
        Invariant.Assert(action is not (NodeAction.Stop or NodeAction.Start));
        Invariant.Assert(run.Options.IsDryRun || _stopped.Contains(node));
        HasOverwritten |= action is NodeAction.ReplaceDisk or NodeAction.Restore;
        if (await Attempt(action, node) is { } failure)
        {
            throw new MaintenanceException(StopCause.CommandFailed, failure);
        }
    }

    /// <summary>Leaves a node stopped for good.</summary>
    public void Release(int node)
    {
        Invariant.Assert(run.Options.IsDryRun || _stopped.Contains(node));
        _owed.Remove(node);
    }

    /// <summary>Starts the owed nodes after a failure.</summary>
    public async EngineTask StartOwed()
    {
        foreach (var node in HasOverwritten ? [] : Enumerable.Reverse(_owed).ToList())
        {
            await TryStart(node);
        }
        if (_maybeStopped is { } unsure && !HasOverwritten)
        {
            _maybeStopped = null;
            await run.Queries.Shard.Delay(SettleMs);
            if (!(await RunningOf([unsure], awaitsNodes: false)).Contains(unsure))
            {
                await TryStart(unsure);
            }
        }
    }

    /// <summary>Adds to the message which of the touched nodes run now.</summary>
    public async EngineTask<MaintenanceException> WithState(MaintenanceException error)
    {
        if (_touched.Count == 0)
        {
            return error;
        }
        List<int> started = [.. _touched.Except(_stopped)];
        var running = await RunningOf(started, awaitsNodes: true);
        string?[] parts =
        [
            Clause(running, "runs", "run"),
            Clause([.. started.Except(running)], "does not answer", "do not answer"),
            Clause([.. _stopped], "is stopped", "are stopped"),
        ];
        var state = string.Join("; ", parts.OfType<string>());
        return new(error.Cause, $"{error.Message.TrimEnd('.')}. Now {state}")
        {
            Stopped = [.. _touched.Except(running)],
        };

        static string? Clause(List<int> ids, string one, string several) => ids switch
        {
            [] => null,
            [var id] => $"node {id} {one}",
            _ => $"the nodes {string.Join(", ", ids)} {several}",
        };
    }

    private async EngineTask TryStart(int node)
    {
        Invariant.Assert(!HasOverwritten);
        try
        {
            await Start(node);
        }
        catch (MaintenanceException error)
        {
            run.Note(error.Message);
        }
    }

    /// <summary>Waits a while for the cluster's answer, or also for these nodes.</summary>
    private async EngineTask<List<int>> RunningOf(List<int> ids, bool awaitsNodes)
    {
        var (running, deadline) = (new List<int>(), run.Queries.Shard.Now.PlusMs(ReturnMs));
        while (ids.Count > 0 && run.Queries.Shard.Now < deadline)
        {
            var answer = await NodeProbe.TryRunning(run.Queries, ids);
            running = answer ?? [];
            if (answer is not null && (!awaitsNodes || running.Count == ids.Count))
            {
                break;
            }
            run.Watcher.OnWaiting("the procedure has stopped, and looks which nodes run");
            await run.Queries.Shard.Delay(ClaimStore.PollMs);
        }
        return running;
    }

    private async EngineTask<string?> Attempt(NodeAction action, int node)
    {
        var words = action switch
        {
            NodeAction.Stop => $"stop node {node}",
            NodeAction.Upgrade => $"upgrade node {node}",
            NodeAction.ReplaceDisk => $"replace the disk of node {node}",
            NodeAction.Backup => $"back up node {node}",
            NodeAction.Restore => $"restore node {node}",
            _ => $"start node {node}",
        };
        if (!run.Announce(words))
        {
            return null;
        }
        _touched.Add(node);
        var limitMs = action is NodeAction.Stop or NodeAction.Start ? run.Options.CommandMs : (long?)null;
        return await nodes.Run(action, node, limitMs);
    }
}
