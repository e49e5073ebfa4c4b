using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>The nodes of a test's own protocol in one run, with their network and their faults.</summary>
internal sealed class ProtocolRun : IStepWatcher, IDiskWatcher
{
    public const long PatienceMsDefault = 600_000;

    private const int StepsPerInstantMax = 100_000;
    private const int PendingEventsMax = 500_000;

    private readonly List<NodeMachine> _machines = [];
    private readonly Dictionary<string, NodeMachine> _byName = [];
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private int _unbootedCount;
    private (Instant Time, int Steps) _instant;

    /// <param name="world">The run's world.</param>
    /// <param name="plan">The run's plan.</param>
    /// <param name="journal">Has the run's counts.</param>
    /// <param name="tells">False to leave the journal empty, which makes the run much faster.</param>
    public ProtocolRun(World world, Plan plan, RunJournal journal, bool tells)
    {
        (World, Tally) = (world, journal.Tally.Protocol = new());
        Story = new ProtocolStory(world, tells ? journal : null);
        Network = new NodeNetwork(this);
        Faults = new StepFaults(this, plan, journal.Tally);
        world.Trace.AddStepWatcher(this);
        world.Trace.AddDiskWatcher(this);
        world.Waived.Add(WorldPromises.StableBytes);    // a node's own mistake, which then spoils its file
    }

    public World World { get; }

    public ProtocolTally Tally { get; }

    public ProtocolStory Story { get; }

    public NodeNetwork Network { get; }

    public StepFaults Faults { get; }

    public StepCensus Census { get; } = new();

    public IReadOnlyList<NodeMachine> Machines => _machines;

    /// <summary>The test's checks for each step.</summary>
    public List<Action> Checks { get; } = [];

    /// <summary>How long RunUntil waits by default.</summary>
    public long PatienceMs { get; set; } = PatienceMsDefault;

    /// <summary>The start whose code runs now, even if it has just crashed; null for the test.</summary>
    public NodeIncarnation? Running =>
        _machines.Find(static one => one.Process?.Shard.RunningIndex is not null)?.Process;

    public bool HaveAllStarted =>
        _machines.TrueForAll(static one => one.Process is { HasStarted: true, Shard.IsAlive: true });

    public void Add(IReadOnlyList<string> names, bool isClient, Func<NodeIncarnation, EngineTask> main)
    {
        ThrowIfInNode();
        var servers = isClient ? [.. _machines.Where(static one => !one.IsClient).Select(NameOf)] : names;
        foreach (var name in names)
        {
            if (string.IsNullOrEmpty(name) || _byName.ContainsKey(name))
            {
                throw new ArgumentException($"Each node needs its own name, not '{name}'.", nameof(names));
            }
            if (_machines.Count == ScenarioPlan.MachinesMax)
            {
                throw new ArgumentException(
                    $"A test can run at most {ScenarioPlan.MachinesMax} nodes.", nameof(names));
            }
            var machine = new NodeMachine(this, name, new(ScenarioPlan.FirstMachine + _machines.Count), main)
            {
                Peers = [.. servers.Where(other => other != name)], IsClient = isClient,
            };
            _machines.Add(_byName[name] = machine);
            _unbootedCount++;
            var options = new NodeOptions { WallOffsetMs = 0, DriftPpm = Faults.DriftPpmOf(machine) };
            World.AddNode(machine.Id, Boot, options).Disks[0].Faults = machine;

            void Boot(IShard shard)
            {
                _unbootedCount -= machine.Process is null ? 1 : 0;
                machine.OnBoot(shard);
            }
        }

        static string NameOf(NodeMachine one) => one.Name;
    }

    public NodeMachine Find(string name) => TryFind(name) ?? throw new ArgumentException(
        $"There is no node '{name}', only {CallWords.List(_machines.Select(static one => one.Name))}.",
        nameof(name));

    public NodeMachine? TryFind(string name) => _byName.GetValueOrDefault(name);

    public NodeMachine MachineOf(NodeId id) => _machines[id.Value - ScenarioPlan.FirstMachine];

    /// <summary>Begins the faults of a step. Returns the one that hits its message, if any.</summary>
    public AtStep? OnStep(NodeIncarnation process, NodeStep step, string target, string peer = "") =>
        Faults.Reach(process.Machine, new StepSituation(step, target, process.Trigger, process.Change), peer);

    /// <summary>Called for a Sometimes that is true.</summary>
    public void OnReached(string name)
    {
        if (Running is { Shard.IsAlive: true } process)
        {
            Story.OnLogged(process.Machine, $"reached \"{name}\"");
            OnStep(process, NodeStep.Reach, name);
        }
    }

    public void ThrowIfInNode()
    {
        ThrowIfOnOtherThread();
        if (Running is not null)
        {
            throw new InvalidOperationException("Only the test may add nodes or let time pass. In a node, "
                + "await Delay or Receive.");
        }
    }

    public void ThrowIfOnOtherThread()
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            throw new InvalidOperationException("A node works only on the thread of its test. Use async "
                + "EngineTask methods and node.Delay, instead of Task, threads and timers.");
        }
    }

    void IStepWatcher.OnMark(World world, NodeId node, string name)
    {
    }

    void IStepWatcher.OnStepDone(World world, NodeId node)
    {
        _instant = (world.Now, _instant.Time == world.Now ? _instant.Steps + 1 : 0);
        if (_instant.Steps > StepsPerInstantMax || world.PendingEventCount > PendingEventsMax)
        {
            var words = _instant.Steps > StepsPerInstantMax
                ? "the nodes keep working while no time passes. Look for a loop with a timeout of zero"
                : $"more than {PendingEventsMax} messages and timers are pending, because they multiply";
            world.Fail(new BrokenPromise(ScenarioPromises.Finishes, words), node);
        }
        if (node != NodeId.None && _unbootedCount == 0 && world.Violation is null)
        {
            Story.OnRun(node);
            Checks.ForEach(static check => check());
        }
    }

    void IDiskWatcher.OnDiskAsked(World world, SimDisk disk, in DiskRequest request)
    {
        if (request.Kind is DiskRequestKind.Sync or DiskRequestKind.SyncDirectory)
        {
            OnFile(request, NodeStep.Sync, words: null);
        }
    }

    void IDiskWatcher.OnDiskDone(World world, SimDisk disk, in DiskRequest request, IoStatus status)
    {
        var (step, words) = request.Kind switch
        {
            DiskRequestKind.Write => (NodeStep.Write, "wrote to"),
            DiskRequestKind.Open => (NodeStep.Write, "opened"),
            DiskRequestKind.Truncate => (NodeStep.Write, "truncated"),
            DiskRequestKind.Rename => (NodeStep.Write, "renamed"),
            DiskRequestKind.Delete => (NodeStep.Write, "deleted"),
            DiskRequestKind.Sync => (NodeStep.Synced, "synced"),
            DiskRequestKind.SyncDirectory => (NodeStep.Synced, "synced the directory"),
            _ => (NodeStep.Write, null),
        };
        if (words is not null)
        {
            OnFile(request, step, words);
        }
    }

    /// <summary>The disk is in the middle of an operation, so a crash needs an event of its own.</summary>
    private void OnFile(DiskRequest request, NodeStep step, string? words)
    {
        if (MachineOf(request.Node).Process is { } process && request.Path is not (ValueFile.Path or ""))
        {
            if (words is not null)
            {
                Story.OnDisk(process.Machine, $"{words} {request.Path}");
            }
            Faults.DefersCrashes = true;
            OnStep(process, step, request.Path);
            Faults.DefersCrashes = false;
        }
    }
}
