using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Sim.Plans;
using Testbed.Sim.Workloads;
using Testbed.Wire;

namespace Testbed.Sim.Runs;

/// <summary>
/// One simulated operator. The object outlives the operator's process, as a person remembers the command to
/// repeat. Each start of the process continues with the current task.
/// </summary>
internal sealed class MaintainerProgram(MaintenanceStage stage, Cluster cluster, MaintainerPlan plan)
    : IProcedureWatcher
{
    /// <summary>Longer than a lease, and shorter than the time for the cluster's recovery.</summary>
    private const long WaitMs = 40_000;

    private const long CommandMs = 4_000;
    private const long RetryMsMax = 2_000;
    private const int LastStepMsMax = 30;
    private const int KillMsBits = 11;    // a last step takes milliseconds, and a command a second

    private readonly List<MaintenanceTask> _tasks = [.. plan.Tasks];
    private readonly Prng _random = stage.World.Stream("maintainer", plan.Id);
    private Neighbour? _neighbour;
    private Admin? _admin;
    private IShard? _shard;
    private OperatorScene? _scene;    // of the present task
    private bool _hasBegun;
    private bool _isEndFatal = plan.IsKilledAtEnd;
    private int _actionCount;
    private (string? Words, Instant At) _failure;

    public bool IsDone => _tasks.Count == 0;

    /// <summary>The latest thing that the operator was told.</summary>
    public string State { get; private set; } = "it has not begun";

    /// <summary>When the operator's latest task has ended.</summary>
    public Instant EndedAt { get; private set; }

    /// <summary>When the latest attempt has failed. It has ended only after tidying up.</summary>
    public Instant FailedAt => _failure.At;

    public OperatorShell Shell { get; } = new(stage, plan);

    /// <summary>Whether a procedure has said that it cannot tell whether a node is left out.</summary>
    public bool WasWarned { get; private set; }

    /// <inheritdoc cref="OperatorScene.WasVoter"/>
    public bool WasVoter => _scene!.WasVoter;

    private World World => stage.World;

    public async EngineTask Run(ClientContext client)
    {
        (_shard, _admin) = (client.Shard, new Admin(client.Cluster));
        await client.Shard.Delay(long.Max(1, plan.AtMs - World.Now.MsSince(default)));
        await SetUp();
        _ = AcceptLosses(client);
        while (_tasks is [var task, ..])
        {
            var began = World.Now;
            _failure = (null, began);
            Shell.OnAttempt(client.Shard, task);
            if (_scene is null)
            {
                await Prepare(new ClusterQueries(client.Cluster), task);
                continue;
            }
            try
            {
                await Attempt(new ClusterQueries(client.Cluster), task, isDry: false);
                stage.Endings.OnComplete(this, task, isRefused: false);
                await Finish(task);
            }
            catch (MaintenanceException stop)
            {
                Tell(stop.Message);
                World.Trace.Mark(client.Node, "procedure-stopped");
                Shell.Exit!.OnStopped(stop);
                await React(task, stop, began);
            }
        }
    }

    public void OnAction(string words)
    {
        Tell(words);
        _ = _neighbour?.Meddle(_admin!);
        if (plan.KilledAfter.Contains(++_actionCount))
        {
            World.At(World.Now.PlusMs(_random.Below(1 << _random.Below(KillMsBits))), Kill);
        }
        if (_isEndFatal && words.Split(' ') is ["unregister" or "elect", ..])
        {
            _isEndFatal = false;
            World.At(World.Now.PlusMs(_random.Below(LastStepMsMax)), Kill);
        }
    }

    public void OnPlanned(TopicPartition partition, IReadOnlyList<int> replicas)
    {
        stage.Moves.OnPlanned(partition, replicas);
        _scene!.OnPlanned(partition, replicas);
    }

    public void OnNote(string words)
    {
        WasWarned |= words == BackupProcedure.Unlisted
            || words.Contains("is not restored", StringComparison.Ordinal);
        if (words.StartsWith("an interrupted run", StringComparison.Ordinal))
        {
            World.Trace.Mark(new NodeId(plan.Id), "procedure-continued");
        }
    }

    public void OnWaiting(string words) => Tell(words);

    public void OnFailing(string words)
    {
        if (words != _failure.Words)
        {
            _failure = (words, World.Now);
        }
    }

    public void OnChecking(int node) => Shell.OnChecking(node);

    public void OnAllowed(int node, StopVerdict verdict) => Shell.OnAllowed(verdict);

    /// <summary>A procedure waits for a healthy cluster, which has no reported loss.</summary>
    private async EngineTask AcceptLosses(ClientContext client)
    {
        while (!IsDone)
        {
            if (stage.HasReportedLoss)
            {
                await HealthAdvice.AcceptLosses(client.Cluster);
            }
            await client.Shard.Delay(RetryMsMax);
        }
    }

    private async EngineTask SetUp()
    {
        if (_hasBegun)
        {
            return;
        }
        _hasBegun = true;
        if (plan.HasNeighbour)
        {
            _neighbour = new Neighbour(plan.Id, stage.BrokerCount, _random);
            await _neighbour.Create(_admin!);
        }
        if (plan.HasThrottles)
        {
            await stage.Throttles.Set(_admin!, plan.Topic);
        }
    }

    private async EngineTask Prepare(ClusterQueries queries, MaintenanceTask task)
    {
        (_scene, WasWarned) = (new(stage, cluster, Shell, task, _random), false);
        Shell.OnNewTask();
        await _scene.Set(queries);
        if (plan.TriesDryRun && task.Procedure != MaintenanceKind.RaiseLevel)
        {
            await TryDry(queries, task);
        }
    }

    /// <summary>The procedure may refuse, but it must change nothing.</summary>
    private async EngineTask TryDry(ClusterQueries queries, MaintenanceTask task)
    {
        var check = stage.Endings.OnDryRun(this, task);
        try
        {
            await Attempt(queries, task, isDry: true);
        }
        catch (MaintenanceException stop)
        {
            Tell(stop.Message);
        }
        check();
    }

    private void Tell(string words)
    {
        if (words != State)
        {
            State = words;
            _shard!.Trace.Emit(new OperatorTold(words));
        }
    }

    private EngineTask Attempt(ClusterQueries queries, MaintenanceTask task, bool isDry)
    {
        var options = new ProcedureOptions { WaitMs = WaitMs, CommandMs = CommandMs, IsDryRun = isDry };
        IProcedureWatcher watcher = isDry ? new SilentWatcher() : this;
        var (procedures, node) = (new Procedures(queries, Shell, watcher, options), task.Nodes[0]);
        var isDown = Shell.Exit!.IsDownConfirmed = Shell.Stopped.Any(id => id != Shell.DeadNode);
        return task.Procedure switch
        {
            MaintenanceKind.Restart => procedures.Restart(task.Nodes, upgrades: true, kafka: null),
            MaintenanceKind.Downgrade => procedures.Restart(task.Nodes, upgrades: true, new("4.3", Lack)),
            MaintenanceKind.RaiseLevel => RaiseLevel(queries.Admin),
            MaintenanceKind.Backup => procedures.Backup(task.Nodes, isDown),
            MaintenanceKind.Restore => procedures.Restore(task.Nodes, isDown),
            MaintenanceKind.Drain => procedures.Drain(node),
            MaintenanceKind.Remove => procedures.Remove(node),
            MaintenanceKind.Add => procedures.Add(node, stage.ListenerOf(node), onlyJoins: false),
            _ => procedures.ReplaceDisk(node, knowsClusterId: true),
        };
    }

    private static string? Lack(FeatureDescription feature) =>
        feature is { Name: Features.ShareVersion, Finalized: >= OlderRelease.LackedShareVersion }
            ? "it lacks dead-letter topics"
            : null;

    /// <summary>
    /// Waits for a sure answer, because a late request could take effect during a downgrade.
    /// </summary>
    private static async EngineTask RaiseLevel(Admin admin)
    {
        const short Level = OlderRelease.LackedShareVersion;
        FeatureUpdate[] update = [new(Features.ShareVersion, Level, FeatureUpdateKind.Upgrade)];
        var result = await admin.Features.Update(update, ClusterQueries.ChangeTimeoutMs);
        if (!result.IsOk && result.Error != ErrorCode.InvalidUpdateVersion)
        {
            throw new MaintenanceException(StopCause.Unknown, $"the level is not raised: {result.Error}");
        }
    }

    /// <summary>A backup leaves a dead node to the operator, who waits until it has returned.</summary>
    private async EngineTask Finish(MaintenanceTask task)
    {
        if (task.Procedure == MaintenanceKind.Backup)
        {
            foreach (var node in Shell.Stopped.ToList())
            {
                await Shell.StartByHand(node);
                while (cluster.Machine(node).Running is null)
                {
                    await _shard!.Delay(RetryMsMax);
                }
            }
        }
        End(task, isComplete: true);
    }

    private void End(MaintenanceTask task, bool isComplete)
    {
        _tasks.RemoveAt(0);
        if (task.Procedure == MaintenanceKind.Remove && isComplete)
        {
            _tasks.Insert(0, task with { Procedure = MaintenanceKind.Add, Danger = null });
        }
        _scene!.Clear();
        (EndedAt, _scene) = (World.Now, null);
    }

    /// <summary>Gives up if the cluster's shape forbids the task, and otherwise tries it again.</summary>
    private async EngineTask React(MaintenanceTask task, MaintenanceException stop, Instant began)
    {
        // A removal that is complete has no node left, but its last response may have been lost.
        var isGone = stop.Cause == StopCause.NoSuchNode && task.Procedure == MaintenanceKind.Remove
            && Shell.Stopped.Contains(task.Nodes[0]);
        var isFinal = isGone || stage.Endings.OnStopped(this, task, stop, began);
        if (isFinal || stop.Cause is StopCause.Unknown or StopCause.CommandFailed or StopCause.MovesStuck
            || _random.Chance(1, 2))
        {
            foreach (var node in isGone ? [] : Shell.Stopped.ToList())
            {
                await Shell.StartByHand(node);
            }
        }
        if (isGone)
        {
            stage.Endings.OnComplete(this, task, isRefused: true);
        }
        if (isFinal)
        {
            End(task, isComplete: isGone);
        }
        await _shard!.Delay(_random.Between(1, RetryMsMax));
    }

    private void Kill()
    {
        var id = new NodeId(plan.Id);
        if (World.Node(id).Shard is not null && !IsDone)
        {
            World.Trace.Mark(id, "procedure-killed");
            World.Crash(id, CrashKind.Process);
            stage.OnDisturbed();
            World.At(World.Now.PlusMs(_random.Between(1, RetryMsMax)), () => stage.Revive(id));
        }
    }
}
