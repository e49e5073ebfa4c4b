using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Sim.Exploring;
using Testbed.Sim.Faults;
using Testbed.Sim.Formats;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Sim.Strict;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Runs a plan deterministically. First the clients use the cluster while faults are injected. Then all
/// faults end, all topics are read back, and the clients' histories are checked.
/// </summary>
public sealed class PlanRun : IPlanRun
{
    /// <summary>The plan's knobs outlast its faults by this time, so that restarts meet them too.</summary>
    private const long UnusualPaceMs = 5_000;

    private readonly Plan _plan;
    private readonly OracleSet _oracles;
    private readonly Cluster _cluster;
    private readonly ClientPrograms _programs;
    private readonly MaintenanceStage _maintenance;
    private readonly ExploringQueue? _queue;    // null unless the plan reorders events
    private Instant _until = Instant.Never;

    /// <param name="plan">The plan to run.</param>
    /// <param name="choice">Overrides the plan's strategy for ordering events.</param>
    /// <exception cref="PlanException">The plan cannot be run; the message says why.</exception>
    public PlanRun(Plan plan, IEventChoice? choice = null)
        : this(plan, choice, checksBrokers: true)
    {
    }

    /// <summary>Creates a run that has the same events with and without the oracles of the brokers.</summary>
    internal PlanRun(Plan plan, IEventChoice? choice, bool checksBrokers)
    {
        Invariant.Assert(choice is null || plan.Order is not null);
        PlanCheck.Check(plan);
        _plan = plan;
        _queue = plan.Order?.NewQueue(plan.DurationMs, choice);
        World = new World(new WorldOptions
        {
            Seed = plan.Seed,
            WallOffsetMsMax = 0,
            HasCheapKeys = true,
            Knobs = PlanKnobs.Of(plan),
            MayExpireProducers = plan.MayExpireProducers,
            PostDelayTicksMax = plan.PostDelayTicksMax,
            Network = plan.Network,
            Disk = plan.Disk,
            LateTicksMax = plan.Order?.LateTicksMax ?? 0,
            NewQueue = () => (IEventQueue?)_queue ?? new TimeOrderedQueue(),
        });
        _oracles = checksBrokers
            ? OracleSet.AddTo(World, plan.IsSynced, plan.FirstVoters, plan.UnsyncedLimit)
            : OracleSet.Detached(World);
        _oracles.Access = plan.Security is null ? null : new AccessOracles(World, plan);
        _oracles.Audit =
            plan.IsStrict || plan.Topics.Any(plan.IsChurned) ? LogAudit.AddTo(World, plan) : null;
        _oracles.Shares = plan.Clients.OfType<SharePlan>().Any() ? new(World, plan, _oracles) : null;
        if (plan.Clients.OfType<RegistryUserPlan>().Any())
        {
            _oracles.Audit ??= LogAudit.AddTo(World, plan);
            _oracles.Registry = RegistryOracle.AddTo(World, plan, _oracles.Audit);
        }
        if (plan.HasStore)
        {
            _oracles.Audit ??= LogAudit.AddTo(World, plan);
            _oracles.Tiers = TierOracles.AddTo(World, _oracles.Audit, () => _oracles.NewestMetadata);
        }
        if (checksBrokers)
        {
            CoordinatorModels.AddTo(World, plan);
        }
        _cluster = new Cluster(World, plan, _oracles);
        World.Trace.Strict = plan.IsStrict ? new StrictOracles(_cluster, () => Faults!.HealsAt) : null;
        Expected = new ExpectedState(World, plan, _oracles);
        FirstOffsets.AddTo(World, plan, Expected);
        _programs = new ClientPrograms(_cluster, Expected);
        Faults = new FaultInjector(_cluster, plan.Faults, plan.DurationMs)
        {
            RestoreBackup = new BackupReturn(_cluster, _programs).Restore,
            CopyMachines = (originals, isClone) => new MachineCopies(_cluster, originals, isClone),
        };
        _maintenance = new MaintenanceStage(_cluster, Faults);
        Expected.IsInMaintenance = () => _maintenance.Unfinished() is not null;
        (_cluster.Damaged, _cluster.LossExceeded) = (OnDamaged, RelaxChecks);
    }

    internal ExpectedState Expected { get; }

    public World World { get; }

    /// <summary>The plan with its ordering strategy replaced by the choices made in this run.</summary>
    public Plan GivenPlan => _queue is null ? _plan : _plan with
    {
        Order = _plan.Order! with { Strategy = OrderStrategy.Given, Picks = _queue.Picks },
    };

    /// <summary>The number of records that were acknowledged and therefore checked.</summary>
    public long AcknowledgedCount => Expected.AcknowledgedCount;

    /// <summary>The newest metadata image of any node.</summary>
    public MetadataImage NewestMetadata => _oracles.NewestMetadata;

    internal Cluster Cluster => _cluster;

    internal FaultInjector Faults { get; }

    /// <summary>
    /// Runs at most until this virtual time. The state then equals that of a full run at the same time.
    /// </summary>
    public SimulationReport RunUntil(Instant until)
    {
        _until = until;
        return Run();
    }

    /// <exception cref="PlanException">The plan has a scenario, which only its own test can run.</exception>
    public SimulationReport Run()
    {
        if (_plan.Scenario is { } scenario)
        {
            throw new PlanException($"The plan needs the assembly with the test {scenario.Test}.");
        }
        foreach (var client in _plan.Clients)
        {
            World.AddNode(new NodeId(client.Id), shard => Start(client, shard));
        }
        Faults.Schedule(_plan.Faults);
        World.Promises.Count([WorldPromises.Assertion, WorldPromises.NoException, WorldPromises.TimeGoesOn]);
        var end = new Instant(0).PlusMs(_plan.DurationMs);
        if (_plan.EventsMax is { } eventsMax
            && World.RunWhile(() => World.EventCount < eventsMax, Instant.Min(end, _until)))
        {
            end = Faults.HealsAt = Expected.WorkEnd = Instant.Min(end, World.Now);
        }
        if (World.RunUntil(Instant.Min(end, _until)) && end < _until)
        {
            Heal();
            end = Faults.Lost.Count > 0 ? AwaitMajority() : end;
            ReadBack(AwaitProcedures(end).PlusMs(_plan.ConvergeMs));
        }
        return World.Report();
    }

    private void Start(ClientPlan client, IShard shard)
    {
        if (!_maintenance.TryStart(client, () => _programs.Open(shard)))
        {
            _programs.Start(client, shard);
        }
    }

    private void Heal()
    {
        Faults.Heal();
        if (_plan.Knobs is not null)
        {
            World.At(World.Now.PlusMs(UnusualPaceMs), () => World.Knobs = PlanKnobs.AtUsualPace(_plan));
        }
    }

    /// <summary>Runs until the other nodes have recovered, starts the lost ones, and returns when.</summary>
    private Instant AwaitMajority()
    {
        var rest = new MajorityRecovers(_cluster, Faults.Lost.ConvertAll(static it => it.Node));
        var deadline = World.Now.PlusMs(_plan.ConvergeMs);
        World.Promises.Count(MajorityRecovers.PromiseId, ExcuseForRecovery);
        Await(rest.Unfinished, () => deadline);
        if (_maintenance.Unfinished() is null && !rest.NeedsAllVoters)
        {
            AwaitHealth(() => _maintenance.Health.Begin(Faults.Lost.ConvertAll(static it => it.Node)));
        }
        if (World.Violation is null && World.Now < _until)
        {
            Faults.ReturnLost();
            _maintenance.OnDisturbed();
        }
        return World.Now;
    }

    /// <summary>
    /// Runs until the operators have done their tasks. Returns when the last disturbance ended.
    /// </summary>
    private Instant AwaitProcedures(Instant healedAt)
    {
        const int ConvergencesMax = 4;    // a procedure may be killed, and wait for another
        if (_maintenance.Unfinished() is null)
        {
            return healedAt;
        }
        Await(
            _maintenance.Unfinished,
            () => Instant.Max(healedAt, _maintenance.TaskEndedAt).PlusMs(ConvergencesMax * _plan.ConvergeMs));
        return World.Now;
    }

    private void AwaitHealth(Action begin)
    {
        const long QuietMsMax = 90_000;    // a check waits for lost nodes, and a failed login counts for 30 s
        if (MustRecover && World.Violation is null && World.Now < _until)
        {
            var deadline = World.Now.PlusMs(QuietMsMax);
            begin();
            Await(() => _maintenance.Health.Untruth, () => deadline);
        }
    }

    /// <summary>
    /// Relaxes the checks for a damaged disk if the plan allows data loss (PromiseScope.Safety). In other
    /// plans, the damage is meant to cause a violation, which tests the oracles.
    /// </summary>
    private void OnDamaged(SimDisk disk, DamageKind kind, string? path)
    {
        if (_plan.Promises == PromiseScope.Safety)
        {
            RelaxChecks(disk, kind, path);
        }
    }

    private void RelaxChecks(SimDisk disk, DamageKind kind, string? path)
    {
        Expected.IsDamaged = true;
        World.Damage.Add(disk, World.Now, kind, path);
    }

    /// <summary>
    /// The final phase. Waits until producers have all their results, topic configs are restored and
    /// consumers have caught up. Then new consumers read all topics, within the same deadline.
    /// </summary>
    private void ReadBack(Instant deadline)
    {
        World.Promises.Count(RunPromises.Responds, ExcuseForRecovery);
        var workers = IdsOf(static client => client is ProducerPlan or TunerPlan or TransactionalPlan);
        workers.AddRange(IdsOf(static client => client is RawRecordsPlan or RegistryUserPlan));
        Converge(workers, Expected.Done.Contains, "a client did not finish its pending work", deadline);
        var churners = IdsOf(static client => client is ChurnerPlan);
        Converge(churners, Expected.Done.Contains, "a churner did not finish", deadline);
        var careless = IdsOf(static client => client is CarelessPlan);
        Converge(careless, Expected.Done.Contains, "a coordinator did not serve a client", deadline);
        AwaitTransactions(deadline);
        AwaitShareGroups(deadline);
        var consumers = IdsOf(static one => one is ConsumerPlan or GroupMemberPlan or CommittedReaderPlan);
        Converge(consumers, IsCaughtUp, "a consumer did not catch up", deadline);
        if (World.Now >= _until)
        {
            return;
        }
        var readers = new List<int>();
        foreach (var (id, topic) in _plan.FinalReaders())
        {
            readers.Add(id);
            World.AddNode(new NodeId(id), shard => _programs.StartReader(topic, shard));
        }
        Converge(readers, Expected.Done.Contains, "a topic could not be read back", deadline);
        deadline = AwaitTiers(deadline);
        if (MustRecover)
        {
            Await(new OwnTopicsAreSafe(_cluster).Unfinished, () => deadline);
        }
        AwaitReplicas(deadline);
        AwaitLeftovers(deadline);
        AwaitUndamaged(deadline);
        if (World.Violation is null && World.Now < _until)
        {
            _oracles.OnRest();
            Expected.Judge();
            NothingLeaks.Check(_cluster);
            _maintenance.Trials?.Run(AwaitHealth, MustRecover ? _until : World.Now);
        }
        if (World.Violation is null && _until == Instant.Never)
        {
            _maintenance.RunDrills();
        }
    }

    private bool MustRecover => _plan.Promises == PromiseScope.All && !Expected.IsDamaged;

    private Excuse ExcuseForRecovery => Excuse.Damage.If(!MustRecover);

    private List<int> IdsOf(Func<ClientPlan, bool> isWanted) =>
        [.. _plan.Clients.Where(isWanted).Select(static client => client.Id)];

    /// <summary>Runs until every transaction has ended, by its client or by its timeout.</summary>
    private void AwaitTransactions(Instant deadline)
    {
        var limit = Instant.Min(deadline, _until);
        var isDone = World.RunWhile(() => Unfinished() is not null, limit);
        if (_oracles.Transactions.Entries.Count > 0)
        {
            World.Promises.Count(["T7", "T10"], ExcuseForRecovery);
        }
        if (!isDone && limit == deadline && MustRecover && Unfinished() is { } broken)
        {
            World.Fail(broken, NodeId.None);
        }
    }

    private BrokenPromise? Unfinished() => Expected.IsDamaged ? null : _oracles.TransactionsEnd.Unfinished();

    private void AwaitShareGroups(Instant deadline)
    {
        Await(() => _oracles.Shares?.Unfinished(), () => deadline);
        _oracles.Shares?.IsDrained = true;
    }

    /// <summary>Runs until the store is tidy. Returns the deadline, which that work may have moved.</summary>
    private Instant AwaitTiers(Instant deadline)
    {
        if (_oracles.Tiers is not { } tiers)
        {
            return deadline;
        }
        var (pace, began) = (new TierPace(_plan), World.Now);
        if (!World.Promises.Judges(TierOracles.Tidy, ExcuseForRecovery.Or(pace.Excuse)))
        {
            return deadline;
        }
        Await(() => tiers.Unfinished() is { } words ? new(TierOracles.Tidy, words) : null, Moved);
        return Moved();

        Instant Moved() => Instant.Max(deadline, pace.Deadline(began, tiers.UploadedAt));
    }

    /// <summary>Runs until a check that is too expensive for each event finds nothing.</summary>
    private void Await(Func<BrokenPromise?> unfinished, Func<Instant> deadline, bool isPromised = false)
    {
        const long LookEveryMs = 100;
        while (World.Violation is null && World.Now < _until && unfinished() is { } broken)
        {
            if (World.Now < deadline())
            {
                World.RunUntil(Instant.Min(World.Now.PlusMs(LookEveryMs), _until));
            }
            else if (MustRecover || isPromised)
            {
                World.Fail(broken, NodeId.None);
            }
            else
            {
                break;
            }
        }
    }

    private void AwaitReplicas(Instant deadline)
    {
        var limit = Instant.Min(deadline, _until);
        var isDone = World.RunWhile(() => !_oracles.AreReplicasTogether, limit);
        World.Promises.Count(RunPromises.Replicates, ExcuseForRecovery);
        if (!isDone && limit == deadline && World.Violation is null && MustRecover)
        {
            var words = $"within {_plan.ConvergeMs} ms after the last fault not all replicas got in sync";
            World.Fail(new BrokenPromise(RunPromises.Replicates, words), NodeId.None);
        }
    }

    /// <summary>Runs until each state that faults and operators have left behind has ended.</summary>
    private void AwaitLeftovers(Instant deadline)
    {
        if (MustRecover && World.Trace.Strict is StrictOracles { Settles: var settles })
        {
            Await(settles.Leftover, () => deadline);
            AwaitReplicas(deadline);
        }
    }

    /// <summary>Damage excuses only the damaged logs, and the nodes that it keeps from starting.</summary>
    private void AwaitUndamaged(Instant deadline)
    {
        if (MustRecover || !World.Promises.Judges(MajorityRecovers.PromiseId, World.Damage.ExcuseForMetadata))
        {
            return;
        }
        var stuck = _cluster.Machines.FindAll(it => it.Running is null && World.Damage.HasAnyOf(it.Node));
        var rest = new MajorityRecovers(_cluster, stuck.ConvertAll(static it => it.Node.Id.Value));
        var mayLackQuorum = stuck.Exists(it => _cluster.Controllers.Contains(it.Node.Id));
        Await(() => mayLackQuorum ? null : rest.Unfinished(), () => deadline, isPromised: true);
    }

    private bool IsCaughtUp(int client) =>
        Expected.Consumers.TryGetValue(client, out var consumer) && consumer.HasCaughtUp;

    /// <summary>
    /// Runs until all given clients meet the condition. Missing the deadline is a violation, unless the plan
    /// does not require the cluster to recover (PromiseScope.Safety).
    /// </summary>
    private void Converge(List<int> clients, Predicate<int> isReady, string promise, Instant deadline)
    {
        var limit = Instant.Min(deadline, _until);
        var isDone = World.RunWhile(() => !clients.TrueForAll(isReady), limit);
        if (!isDone && limit == _until)
        {
            World.RunUntil(limit);
            return;
        }
        if (isDone || World.Violation is not null || !MustRecover)
        {
            return;
        }
        var words = $"within {_plan.ConvergeMs} ms after the last fault {promise}";
        var culprit = clients.Find(client => !isReady(client));

        // A transaction that hangs also blocks clients, and says more about the cause.
        World.Fail(Unfinished() ?? new BrokenPromise(RunPromises.Responds, words), new NodeId(culprit));
    }
}
