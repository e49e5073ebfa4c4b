using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Settings;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Strict;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Holds the operators of a run who use `health` and `maintain`, with their machines and oracles.
/// </summary>
internal sealed class MaintenanceStage
{
    private readonly Cluster _cluster;
    private readonly FaultInjector _faults;
    private readonly SortedDictionary<int, MaintainerProgram> _maintainers = [];
    private readonly HealthUnderFaults _underFaults;
    private readonly BackupsAreWhole? _backups;
    private Instant _lastingUntil;

    public MaintenanceStage(Cluster cluster, FaultInjector faults)
    {
        (_cluster, _faults) = (cluster, faults);
        Machines = new(cluster, faults);
        Stops = new(cluster, Machines);
        Endings = new(this, cluster);
        Health = new(this, cluster);
        Moves = new(cluster);
        Throttles = new(cluster);
        _underFaults = new(cluster);
        foreach (var plan in cluster.Plan.Clients.OfType<MaintainerPlan>())
        {
            _maintainers.Add(plan.Id, new MaintainerProgram(this, cluster, plan));
        }
        if (_maintainers.Count > 0)
        {
            World.Trace.AddStepWatcher(Stops);
            World.Trace.AddStepWatcher(Moves);
        }
        if (cluster.Plan.Clients.OfType<BackupTakerPlan>().Any())
        {
            World.Trace.AddOracle(_backups = new(cluster));
        }
        if (cluster.Plan.Clients.OfType<HealthWatcherPlan>().FirstOrDefault() is { } watcher)
        {
            World.Trace.AddOracle(_underFaults);
            Trials = new(this, cluster, watcher);
        }
    }

    public World World => _cluster.World;

    public OperatedMachines Machines { get; }

    public StopsKeepPromises Stops { get; }

    public ProceduresEnd Endings { get; }

    public MovesKeepCounts Moves { get; }

    public OperatorThrottles Throttles { get; }

    public HealthIsTrue Health { get; }

    /// <summary>Null unless the plan has a watcher of the health.</summary>
    public HealthTrials? Trials { get; }

    public int BrokerCount => _cluster.Brokers.Count();

    public bool HasReportedLoss => _cluster.NewestMetadata.Topics
        .Any(static topic => topic.Partitions.Exists(static it => it.Loss is not null));

    /// <summary>The ids of the registered brokers and the voters.</summary>
    public IEnumerable<int> Members =>
        _cluster.NewestMetadata.Brokers.Select(static it => it.Id.Value).Union(Stops.Voters());

    /// <summary>The last time at which the plan's faults were active, or an operator was killed.</summary>
    public Instant DisturbedAt =>
        _faults.Lost.Count > 0 ? World.Now : Instant.Max(_faults.HealsAt, _lastingUntil);

    /// <summary>Whether no fault of the plan has kept a node from answering lately.</summary>
    public bool IsQuiet => _cluster.Plan.Faults.All(static it => it is BlockedRestart)
        || (_faults.Lost.Count == 0 && World.Now > _faults.HealsAt.PlusMs(Disturbances.SettleMs));

    /// <summary>When an operator has last ended a task.</summary>
    public Instant TaskEndedAt =>
        _maintainers.Values.Select(static it => it.EndedAt).Aggregate(default(Instant), Instant.Max);

    /// <summary>Whether the run ends with the restore of copies of the nodes' disks.</summary>
    public bool HasColdDrill => _cluster.Plan.Clients.OfType<MaintainerPlan>()
        .Any(static it => it.Tasks.Any(static task => task.StopsAll));

    public bool HasSeveralOperators => _maintainers.Count > 1;

    /// <summary>Starts the program of a client if it is an operator's. Returns false for any other.</summary>
    public bool TryStart(ClientPlan plan, Func<ClientContext> open)
    {
        if (plan is HealthWatcherPlan watcher)
        {
            var client = open();
            Health.OnStarted(client);
            _ = _underFaults.Run(client, watcher);
        }
        else if (plan is MaintainerPlan)
        {
            _ = _maintainers[plan.Id].Run(open());
        }
        else if (plan is BackupTakerPlan taker)
        {
            _ = _backups!.Run(open(), taker);
        }
        return plan is HealthWatcherPlan or MaintainerPlan or BackupTakerPlan;
    }

    /// <summary>Whether the node is a member of a cluster that has formed.</summary>
    public bool HasJoined(int node) => _cluster.Machines.TrueForAll(static it => it.HasTakenPart)
        && (!_cluster.Machine(node).IsBroker || _cluster.NewestMetadata.Broker(new NodeId(node)) is not null);

    /// <summary>Whether a quorum and a broker remain without the node.</summary>
    public bool CanSpare(int node) => _cluster.Brokers.Any(it => it != node)
        && Stops.Voters() is var voters && (voters.Count >= 3 || !voters.Contains(node));

    public void OnDisturbed() => OnDisturbedUntil(World.Now);

    public void OnDisturbedUntil(Instant end) => _lastingUntil = Instant.Max(_lastingUntil, end);

    public void Revive(NodeId client) => _faults.Start(World.Node(client));

    public bool WasAnotherBusySince(MaintainerProgram one, Instant time) =>
        _maintainers.Values.Any(other => other != one && (!other.IsDone || other.EndedAt >= time));

    /// <summary>Returns the listener of a controller of a dynamic quorum; otherwise null.</summary>
    public Listener? ListenerOf(int node) =>
        _cluster.Plan.Format is { Voters.Count: > 0 } && _cluster.Controllers.Contains(new NodeId(node))
            ? Listener.TryParse(
                $"CONTROLLER://{SimNode.HostOf(new NodeId(node))}:{NodeProperties.ControllerPort}")
            : null;

    /// <summary>Rehearses the restore of the kinds of backups that the run has made.</summary>
    public void RunDrills()
    {
        if (_backups is { Owed: null, Chosen: { } backup })
        {
            Judge("backup-restored", new LiveRestoreDrill(World, backup).Run());
        }
        if (HasColdDrill)
        {
            Judge("disks-restored", new ColdRestoreDrill(World).Run());
        }

        void Judge(string mark, string? flaw)
        {
            World.Trace.Mark(NodeId.None, mark);
            if (World.Promises.Judges(LiveRestoreDrill.PromiseId) && flaw is not null)
            {
                World.Fail(new BrokenPromise(LiveRestoreDrill.PromiseId, $"a restore {flaw}"), NodeId.None);
            }
        }
    }

    /// <summary>Returns the violation that remains if nothing changes any more, or null.</summary>
    public BrokenPromise? Unfinished() =>
        _maintainers.Values.FirstOrDefault(static it => !it.IsDone) is { } busy
        ? new(ProceduresEnd.PromiseId, $"long after the last fault a procedure has not ended: {busy.State}")
        : _backups?.Owed is { } reason
        ? new(BackupsAreWhole.PromiseId, $"long after the last fault no backup is made: {reason}")
        : null;
}
