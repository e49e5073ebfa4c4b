using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Stops;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Runs;

/// <summary>The shell commands of one simulated operator. It shows each stop to the oracles.</summary>
internal sealed class OperatorShell(MaintenanceStage stage, MaintainerPlan plan) : INodeControl
{
    /// <summary>The time after which the operator ends a command that has no limit.</summary>
    private const long HangMs = 5_000;

    private readonly SortedSet<int> _started = [];    // in the present task
    private readonly HashSet<(NodeAction Action, int Node)> _done = [];    // in the present task
    private readonly Dictionary<int, Instant> _stoppedAt = [];
    private (IShard Shard, MaintenanceTask Task, Instant At) _attempt;
    private (int Node, Instant At, StopVerdict? Verdict) _check;

    /// <summary>The nodes that wait for this operator to start them.</summary>
    public SortedSet<int> Stopped { get; } = [];

    /// <summary>The node that the operator has found dead, until the operator starts it.</summary>
    public int? DeadNode { get; private set; }

    /// <summary>The judge of the latest attempt.</summary>
    public ExitsAreKnown? Exit { get; private set; }

    /// <summary>The commands that go wrong.</summary>
    public List<CommandFault> Faults { get; } = [.. plan.CommandFaults];

    public int CommandCount { get; private set; }

    private World World => stage.World;

    public Instant StoppedAt(int node) => _stoppedAt.GetValueOrDefault(node);

    public bool HasStarted(int node) => _started.Contains(node);

    public bool HasDone(NodeAction action, int node) => _done.Contains((action, node));

    public void OnNewTask()
    {
        _done.Clear();
        _started.Clear();
    }

    public void OnAttempt(IShard shard, MaintenanceTask task)
    {
        _attempt = (shard, task, World.Now);
        Exit = new(stage, task);
    }

    public void OnChecking(int node) => _check = (node, World.Now, null);

    public void OnAllowed(StopVerdict verdict) => _check = _check with { Verdict = verdict };

    public void LetDie(int node)
    {
        DeadNode = node;
        Stopped.Add(node);
        stage.Machines.Kill(node);
    }

    public EngineOp<string?> Run(NodeAction action, int node, long? limitMs)
    {
        var number = ++CommandCount;
        var effect = Faults.Find(it => it.Number == number)?.Effect;
        Exit!.OnCommand(action, node);
        if (effect is not null)
        {
            World.Trace.Mark(new NodeId(node), "command-failed");
            stage.OnDisturbed();
        }
        return Run(action, node, effect, limitMs ?? HangMs);
    }

    /// <summary>The operator starts a node without a procedure.</summary>
    public EngineOp<string?> StartByHand(int node) => Run(NodeAction.Start, node, effect: null, HangMs);

    private EngineOp<string?> Run(NodeAction action, int node, CommandEffect? effect, long limitMs)
    {
        var shard = _attempt.Shard;
        var ended = new EngineOp<string?>(shard);
        if (action == NodeAction.Stop && plan.StopsOnlyOnce && stage.Machines.IsStopped(node))
        {
            stage.OnDisturbed();
            ended.Complete($"node {node} does not run");
        }
        else if (effect is CommandEffect.Fails or CommandEffect.Hangs)
        {
            World.At(World.Now.PlusMs(effect == CommandEffect.Hangs ? limitMs : 1), End);
        }
        else
        {
            OnBeginning(action, node);
            stage.Machines.Begin(action, node, End);
        }
        return ended;

        void End()
        {
            if (effect is not null)
            {
                stage.OnDisturbed();
            }
            if (ReferenceEquals(World.Node(new NodeId(plan.Id)).Shard, shard))
            {
                var failure = effect is null ? null : $"the command for node {node} has failed";
                shard.Post(new ClosureWork(() => ended.Complete(failure)), 0);
            }
        }
    }

    private void OnBeginning(NodeAction action, int node)
    {
        _done.Add((action, node));
        if (action == NodeAction.Stop)
        {
            JudgeStop(node);
            _stoppedAt[node] = World.Now;
            Stopped.Add(node);
        }
        else if (action == NodeAction.Upgrade && _attempt.Task.Procedure == MaintenanceKind.Downgrade)
        {
            stage.Machines.InstallOlderRelease(node);
        }
        else if (action == NodeAction.Start)
        {
            Stopped.Remove(node);
            _started.Add(node);
            if (node == DeadNode)
            {
                DeadNode = null;
                stage.OnDisturbed();
            }
        }
    }

    private void JudgeStop(int node)
    {
        var isChecked = _check.Node == node && _check.Verdict is not null;
        var (checkedAt, verdict) = isChecked ? (_check.At, _check.Verdict) : (World.Now, null);
        _check = default;
        if (_attempt.Task.Procedure is MaintenanceKind.Restart or MaintenanceKind.Downgrade)
        {
            stage.Stops.OnRestarting(node, checkedAt, verdict);
        }
        else if (_attempt.Task.Procedure == MaintenanceKind.ReplaceDisk)
        {
            stage.Stops.OnRestarting(node, _attempt.At, verdict);
        }
        else if (_attempt.Task.StopsAll && stage.IsQuiet && Stopped.Count == 0 && _started.Count == 0)
        {
            stage.Stops.OnRestarting(node, _attempt.At, new StopVerdict());
        }
        if (!_attempt.Task.StopsAll)
        {
            stage.Stops.OnStopping(node, checkedAt, verdict);
        }
    }
}
