using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks the part of promise V10 about a procedure that fails, before the operator tidies up. It has started
/// the nodes that it had stopped, unless it has begun to overwrite data, and it names each one that is still
/// stopped. A backup starts no node that it has found down.
/// </summary>
internal sealed class ExitsAreKnown(MaintenanceStage stage, MaintenanceTask task)
{
    private readonly SortedSet<int> _asked = [];    // the nodes whose stop was asked for
    private readonly SortedSet<int> _owed = [];
    private bool _hasOverwritten;

    private World World => stage.World;

    public void OnCommand(NodeAction action, int node)
    {
        _hasOverwritten |= action is NodeAction.ReplaceDisk or NodeAction.Restore;
        if (action == NodeAction.Stop)
        {
            _asked.Add(node);

            // The procedure may take a node for down shortly after a fault.
            if (World.Node(new NodeId(node)).Shard is not null && !stage.Machines.IsStopped(node)
                && stage.IsQuiet)
            {
                _owed.Add(node);
            }
        }
        else if (action == NodeAction.Start)
        {
            _owed.Remove(node);
            if (task.Procedure == MaintenanceKind.Backup && stage.Machines.HasDied(node) && !IsDownConfirmed)
            {
                Fail($"starts node {node}, which it has not stopped");
            }
        }
    }

    /// <summary>Whether the operator has said that the cluster is down, and is to be started.</summary>
    public bool IsDownConfirmed { get; set; }

    public void OnStopped(MaintenanceException stop)
    {
        var stopped = _asked.Where(stage.Machines.IsStopped).ToList();
        var isRemoved = task.Procedure == MaintenanceKind.Remove && !stage.Members.Contains(task.Nodes[0]);
        if (!_hasOverwritten && !isRemoved && stopped.Find(_owed.Contains) is > 0 and var left)
        {
            Fail($"fails ({stop.Cause}), and does not start node {left} again");
        }
        else if (stopped.Except(stop.Stopped).ToList() is [var unnamed, ..])
        {
            Fail($"fails ({stop.Cause}), and does not say that node {unnamed} is stopped");
        }
    }

    private void Fail(string words)
    {
        if (!stage.HasSeveralOperators)
        {
            var subject = $"the procedure {task.Name} for node {string.Join(',', task.Nodes)}";
            World.Fail(new BrokenPromise(ProceduresEnd.PromiseId, $"{subject} {words}"), NodeId.None);
        }
    }
}
