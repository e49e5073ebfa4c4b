using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim;
using Testbed.Sim.Exploring;
using Testbed.Sim.Plans;
using Testbed.Sim.Recording;
using Testbed.Sim.Runs;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Http;
using Testbed.Testing.Simulation.Protocols;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Stage;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>One run of a test: the plan's cluster and faults, and the services that the test adds.</summary>
internal sealed class ScenarioRun : IPlanRun, ITellingRun
{
    private const long CheckMs = 250;
    private const long SleepCheckMs = 1_000;
    private const long BootCheckMs = 20;
    private const long PatienceMs = 600_000;

    private readonly ScenarioStage _stage;
    private readonly Action<ScenarioRun> _test;
    private readonly List<SimulatedService> _services = [];
    private readonly RunLog _log;
    private readonly int _machineCount;
    private readonly bool _shufflesTasks;
    private FiberScheduler? _scheduler;
    private Instant _until = Instant.Never;
    private ServiceProcess? _testProcess;    // set if the test runs on a fiber
    private Instant _testWakesAt;
    private int _launchedCount;    // the services that the test has let start

    public ScenarioRun(
        Plan plan, IEventChoice? choice, Action<ScenarioRun> test, bool checksBrokers = true)
    {
        _stage = new ScenarioStage(plan, choice, OnBoot, checksBrokers && !plan.Scenario!.IsProtocol);
        ChecksBrokers = checksBrokers;
        (_test, _machineCount) = (test, plan.Scenario!.Machines);
        _shufflesTasks = plan.Scenario.ShufflesTasks;
        ExtraQuiet = TimeSpan.FromMinutes(plan.Scenario.WaitsLonger ? 5 : 0);
        _log = new RunLog(World, Secrets);
        Cluster = new RunCluster(_stage);
        Journal = new RunJournal(World, plan, _services, Secrets);
        Aimed = new AimedFaults(World, plan, Journal, _services);
        Holds = new ThreadHolds(plan);
        Work = new CallWork(World, Aimed.Failing, _services);
        Parts.Add(Secrets);
        if (plan.Scenario.IsProtocol)
        {
            Protocol = AddProtocol(plan);
            return;
        }
        Parts.Add(new Expectations(Journal.Tally.Expectations, Fail));
        Parts.Add(new HttpRoutes(World, _services));
        Parts.Add(new SimulatedRegistry(Cluster, NewRegistryHost));
        World.Trace.AddOracle(Journal);
    }

    public World World => _stage.World;

    public Plan GivenPlan => _stage.GivenPlan;

    /// <summary>Whether the oracles of the brokers watch the run, or a protocol tells its steps.</summary>
    public bool ChecksBrokers { get; }

    /// <summary>Null unless the test runs a protocol of its own.</summary>
    public ProtocolRun? Protocol { get; }

    public long AcknowledgedCount => Cluster.AcknowledgedCount;

    public FiberScheduler Scheduler => _scheduler!;

    public AimedFaults Aimed { get; }

    public ThreadHolds Holds { get; }

    public RunJournal Journal { get; }

    public CallWork Work { get; }

    public RunCluster Cluster { get; }

    public PartSet Parts { get; } = new();

    /// <summary>Has the secrets of the programs' options and of the records so far.</summary>
    public SecretFilter Secrets { get; } = new();

    public IReadOnlyList<SimulatedService> Services => _services;

    /// <summary>True while the test creates a topic or a schema. That time starts no service.</summary>
    public bool IsSettingUp { get; set; }

    /// <summary>Time that passes after each RunUntilQuiet, to learn whether it ended too early.</summary>
    public TimeSpan ExtraQuiet { get; }

    /// <summary>The time of the latest RunUntilQuiet; null before the first.</summary>
    public TimeSpan? QuietFor { get; set; }

    /// <summary>True while a hazard lets no service start.</summary>
    public bool AreServicesHeldDown { get; private set; }

    public bool RunsPrograms
    {
        get => ClientTerms.Of(Parts).HasPrograms;
        set => ClientTerms.Of(Parts).HasPrograms = value;
    }

    /// <summary>The exception of the test or of a service that failed the run, if any.</summary>
    public Exception? Error { get; private set; }

    /// <summary>The name of a service whose threads have waited for each other at the end, if any.</summary>
    public string? Deadlocked { get; private set; }

    /// <summary>The last lines that services have logged.</summary>
    public IEnumerable<string> Lines => _log.Lines;

    private bool IsOnTestFiber => Fiber.Current is { } fiber && fiber.Process == _testProcess;

    private bool AreBrokersUp =>
        World.Nodes.All(static node => node.Id.Value >= ScenarioPlan.FirstMachine || node.View is not null);

    public SimulationReport RunUntil(Instant until)
    {
        using var culture = new CultureScope();
        _until = until;
        _scheduler = new FiberScheduler(World)
        {
            ShufflesTasks = _shufflesTasks, Timers = Holds.MayHold ? new PendingTimers(World) : null,
        };
        Expectations.OfThisThread = Parts.Get<Expectations>();
        try
        {
            RunWhile(() => AreBrokersUp ? null : "the brokers have not started", BootCheckMs);
            _test(this);
            if (_services is [var first, ..] && _launchedCount == 0)
            {
                throw new InvalidOperationException(
                    $"{first.Name} never ran, because no time passed. Call RunUntilQuiet or RunFor.");
            }
        }
        catch (Exception error)
        {
            if (World.Now < _until)
            {
                Fail(ScenarioPromises.TestPasses, "the test", error, NodeId.None);
            }
        }
        Expectations.OfThisThread = null;
        Scheduler.CanContinue();
        Deadlocked = Scheduler.Locks.Deadlocked()?.Name;
        Scheduler.End();
        (Journal.Tally.Events, Journal.Tally.Turns) = (World.EventCount, Scheduler.TurnCount);
        Journal.Tally.Ticks = World.Now.Ticks;
        Parts.DisposeAll();
        return World.Report();
    }

    /// <summary>Runs a test on a fiber, so that each of its waits lets virtual time pass.</summary>
    public void RunOnFiber(ServiceProcess process, Action test)
    {
        (_testProcess, var isDone) = (process, false);
        _log.IsHashed = false;
        process.Spawn(() =>
        {
            test();
            isDone = true;
        });
        while (!isDone)
        {
            var limit = Instant.Max(_testWakesAt, Aimed.AllEndAt).PlusMs(2 * PatienceMs);
            if (World.Now >= limit && Scheduler.CanBlame())
            {
                var words = $"the test has awaited tasks for {2 * PatienceMs / 60_000} minutes after the "
                    + "last fault. If it should wait that long, use RunFor";
                World.Fail(new BrokenPromise(ScenarioPromises.Finishes, words), NodeId.None);
            }
            World.RunWhile(() => !isDone, Instant.Min(limit, _until));
            if (!isDone)
            {
                Advance(limit);
            }
            ThrowIfEnded();
        }
    }

    /// <summary>A test on a fiber can let time pass without a call of the cluster.</summary>
    public void LaunchAtNextWait()
    {
        if (_testProcess is not null)
        {
            World.At(World.Now, () =>
            {
                if (!IsSettingUp)
                {
                    LaunchServices();
                }
            });
        }
    }

    public SimulatedService AddService(string name, Func<ServiceHost, Task> main)
    {
        if (_services.Exists(other => other.Name == name))
        {
            throw new ArgumentException(
                $"A service '{name}' exists already; use another name.", nameof(name));
        }
        if (_services.Count == ScenarioPlan.MachinesMax)
        {
            throw new ArgumentException(
                $"A test can run at most {ScenarioPlan.MachinesMax} services.", nameof(name));
        }
        var machine = new NodeId(ScenarioPlan.FirstMachine + _services.Count);
        _services.Add(new SimulatedService(this, name, machine, main));
        if (_services.Count > _machineCount)
        {
            World.AddNode(machine, OnBoot);
        }
        LaunchAtNextWait();
        return _services[^1];
    }

    /// <summary>Starts a process on a machine, and gives it the parts of this run.</summary>
    public ProcessHost NewHost(string name, SimShard shard, Action<Exception> onException) =>
        new(new ServiceProcess(name, shard, Scheduler, onException), World, _log, _services)
        {
            Cluster = Cluster, Journal = Journal, Aimed = Aimed, Work = Work, Parts = Parts,
        };

    public void LaunchServices()
    {
        _launchedCount = _services.Count;
        _services.ForEach(static service => service.LaunchIfDue());
    }

    /// <summary>Kills all services. None starts before <see cref="ReleaseServices"/>.</summary>
    public void HoldServicesDown()
    {
        AreServicesHeldDown = true;
        _services.ForEach(static service => service.EndProcess());
    }

    /// <summary>Starts the services that the test has let start, and has not stopped itself.</summary>
    public void ReleaseServices()
    {
        AreServicesHeldDown = false;
        _services[.._launchedCount].ForEach(static service => service.LaunchIfDue());
    }

    /// <summary>Runs the events up to this time. Throws into the test if the run has ended.</summary>
    public void Advance(Instant to)
    {
        BeginSteps();
        if (IsOnTestFiber)
        {
            _testWakesAt = to;
            _testProcess!.WaitUntil(static () => false, Math.Max(0, to.MsSince(World.Now)));
        }
        else
        {
            World.RunUntil(Instant.Min(to, _until));
        }
        ThrowIfEnded();
    }

    /// <summary>Like <see cref="Advance"/>, but returns true as soon as the condition holds.</summary>
    public bool AdvanceUntil(Func<bool> condition, Instant limit)
    {
        if (World.RunWhile(() => !condition(), Instant.Min(limit, _until)))
        {
            return true;
        }
        Advance(limit);
        return condition();
    }

    /// <summary>
    /// Runs until there is no reason to wait. After too long a wait, the run fails with the reason.
    /// </summary>
    /// <param name="reason">Returns why the test still waits, or null.</param>
    /// <param name="checkMs">The interval between checks; 0 to check after each event.</param>
    /// <param name="extraMs">The time by which the run may wait longer than usual.</param>
    public void RunWhile(Func<string?> reason, long checkMs = CheckMs, long extraMs = 0)
    {
        var limit = Instant.Max(World.Now, Aimed.HealsAt).PlusMs(PatienceMs);
        BeginSteps();
        if (checkMs == 0 && IsOnTestFiber)
        {
            _testWakesAt = World.Now;
            _testProcess!.WaitUntil(() => reason() is null, limit.MsSince(World.Now));
        }
        else if (checkMs == 0)
        {
            World.RunWhile(() => reason() is not null, Instant.Min(limit, _until));
        }
        while (reason() is { } words)
        {
            FailIfLate(ref limit, words, extraMs);
            Advance(World.Now.PlusMs(checkMs > 0 ? checkMs : CheckMs));
        }
        ThrowIfEnded();
    }

    /// <summary>
    /// Like <see cref="RunWhile"/>, for a reason that runs no code of the test. The simulator's thread checks
    /// the reason, so that a test on a fiber needs no turn for each check.
    /// </summary>
    /// <inheritdoc cref="RunWhile" path="/param"/>
    public void SleepWhile(Func<string?> reason, long extraMs)
    {
        var (isDone, limit) = (false, Instant.Max(World.Now, Aimed.HealsAt).PlusMs(PatienceMs));
        if (!IsOnTestFiber)
        {
            RunWhile(reason, SleepCheckMs, extraMs);
            return;
        }
        BeginSteps();
        Check();
        _testProcess!.WaitUntil(() => isDone);
        ThrowIfEnded();

        void Check()
        {
            _testWakesAt = World.Now;
            if (reason() is { } words)
            {
                FailIfLate(ref limit, words, extraMs);
                World.At(World.Now.PlusMs(SleepCheckMs), Check);
                return;
            }
            isDone = true;
            _testProcess!.Wake();
        }
    }

    public void Fail(string promise, string culprit, Exception error, NodeId node)
    {
        if (Protocol is null ? Scheduler.CanBlame() : World.Violation is null)
        {
            Error = error;
            var start =
                error is BrokenExpectationException ? "" : $"{culprit} threw {error.GetType().Name}: ";
            World.Fail(new BrokenPromise(promise, start + Secrets.Hide(error.Message)), node);
        }
    }

    public ToldRun Tell()
    {
        var told = ScenarioStory.Tell(this);
        var lines = told.Lines.Select(line => line with { Text = Secrets.Hide(line.Text) });
        return told with { Lines = [.. lines], Filter = Secrets.HideInJson };
    }

    private ProtocolRun AddProtocol(Plan plan)
    {
        var protocol = new ProtocolRun(World, plan, Journal, tells: ChecksBrokers);
        Parts.Add(new Expectations(Journal.Tally.Expectations, Fail)
        {
            RunningNode = () => protocol.Running?.Machine is { } one ? (one.Name, one.Id) : null,
            Reached = protocol.OnReached,
        });
        World.NodeThrew =
            (node, error) => Fail(ScenarioPromises.ServiceRuns, protocol.MachineOf(node).Name, error, node);
        return protocol;
    }

    private ProcessHost NewRegistryHost(SimNode node)
    {
        const string Name = "the schema registry";
        return NewHost(Name, node.Shard!, error => Fail(ScenarioPromises.ServiceRuns, Name, error, node.Id));
    }

    private void FailIfLate(ref Instant limit, string reason, long extraMs)
    {
        var waitsSince = Instant.Max(Instant.Max(Aimed.AllEndAt, Holds.EndsAt), Journal.ProgressedAt);
        limit = Instant.Max(limit, waitsSince.PlusMs(PatienceMs));
        if (World.Now >= limit.PlusMs(extraMs) && Scheduler.CanBlame())
        {
            var late = $"{(PatienceMs + extraMs) / 60_000} minutes after the last fault, {reason}";
            World.Fail(new BrokenPromise(ScenarioPromises.Finishes, late), NodeId.None);
        }
    }

    private void BeginSteps()
    {
        if ((Fiber.Current is not null && !IsOnTestFiber) || Scheduler.IsOver || !Scheduler.IsUnderControl)
        {
            throw new InvalidOperationException("Only the test's own thread may use the simulated cluster.");
        }
        Scheduler.SettleTestItems();
        Scheduler.CheckWaiting();
    }

    private void ThrowIfEnded()
    {
        if (!Scheduler.CanContinue() || World.Now >= _until)
        {
            throw new OperationCanceledException("The simulated run has ended.");
        }
    }

    private void OnBoot(IShard shard)
    {
        var index = shard.Id.Node.Value - ScenarioPlan.FirstMachine;
        if (index < _launchedCount)
        {
            _services[index].LaunchIfDue();
        }
    }
}
