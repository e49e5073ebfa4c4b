using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Sim.Faults;
using Testbed.Sim.Formats;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Clusters;

/// <summary>
/// Runs the production node code on a simulated machine, with its server.properties. Like a process
/// supervisor, it retries after a second if the node refuses to start because of its disks.
/// </summary>
internal sealed class BrokerMachine : IWork, IFaultMachine
{
    private const long StartAgainMs = 1_000;

    private readonly Cluster _cluster;
    private readonly World _world;
    private readonly NodePlan _own;
    private readonly SortedDictionary<string, string> _properties = new(StringComparer.Ordinal);
    private Dictionary<string, string> _startedWith;
    private Testbed.Node.Node? _running;
    private MetadataWatcher? _watcher;
    private IShard? _runningOn;    // the incarnation that _running belongs to

    public BrokerMachine(Cluster cluster, NodePlan own)
    {
        _cluster = cluster;
        _world = cluster.World;
        _own = own;
        Change(own.Settings);
        _startedWith = new(_properties);
        var options = new NodeOptions
        {
            DiskNames = own.AllDisks,
            WallOffsetMs = own.WallOffsetMs,
            DriftPpm = own.DriftPpm,
            YieldPercent = own.YieldPercent,
        };
        Node = _world.AddNode(new NodeId(own.Id), shard => _ = Run(shard), options);
        Node.Disks[^1].HasOnlyMetadata = own.AllDisks.Count > own.Disks.Count;
        var settings = Settings();    // reports invalid settings as a plan error before the run starts
        new ClusterFormat(cluster.Plan).Apply(_world, Node, settings);
    }

    public SimNode Node { get; }

    public Plan Plan => _cluster.Plan;

    public OracleSet Oracles => _cluster.Oracles;

    /// <summary>
    /// The number of active disk faults. While there are any, the node may refuse to start.
    /// </summary>
    public int DiskTroubles { get; set; }

    /// <summary>Whether the node turns clients away, because a fault has stalled its disk.</summary>
    /// <remarks>A pause delays the completions of its disks too.</remarks>
    internal bool IsDeposed => Running is { IsDeposed: true }
        && (Node.Disks.Any(it => it.StalledUntil != default
                || _cluster.World.Now < it.HeldUntil?.PlusMs(DelayMeter.StallMs))
            || (Node.PausedUntil != default
                && _cluster.World.Now < Node.PausedUntil.PlusMs(DelayMeter.StallMs))
            || _cluster.Plan.Faults.Any(it => it is SlowDisk && it.Nodes.Contains(Node.Id.Value)));

    /// <summary>Whether a disk is crowded, or the node has not noticed yet that it has room again.</summary>
    public bool LacksSpace => Node.Disks.Any(static disk => disk.Volume.IsCrowded)
        || Running?.Directories.Any(static directory => directory.Room.IsFull) == true;

    /// <summary>The disks of log.dirs.</summary>
    public IEnumerable<SimDisk> LogDisks => Node.Disks.Where(static disk => !disk.HasOnlyMetadata);

    /// <summary>Whether a procedure has replaced its disks.</summary>
    public bool HasNewDisks { get; set; }

    /// <summary>Whether its next process is an <see cref="OlderRelease"/>.</summary>
    public bool HasOlderRelease { get; set; }

    public bool IsBroker => _own.IsBroker;

    /// <summary>The node's process; null while it is down or starting.</summary>
    public Testbed.Node.Node? Running => ReferenceEquals(_runningOn, Node.Shard) ? _running : null;

    /// <summary>The feature levels that the latest process has seen fall.</summary>
    internal int DowngradeCount => _watcher?.DowngradeCount ?? 0;

    /// <summary>Whether a process has ever started completely, and has applied metadata.</summary>
    public bool HasTakenPart => _running is { Metadata.Image.AppliedEnd.Value: > 0 };

    public bool IsStopping => Running is { IsStopping: true };

    /// <summary>Whether the last process that had started completely was asked to stop.</summary>
    public bool WasStopped => _running is { IsStopping: true };

    /// <summary>Returns the plan's value of a setting at the node's last start, or null.</summary>
    public string? Setting(string name) => _startedWith.GetValueOrDefault(name);

    public long Setting(string name, long otherwise) =>
        Setting(name) is { } text ? long.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    /// <summary>Changes settings. They take effect at the next start.</summary>
    public void Change(ImmutableSortedDictionary<string, string> settings)
    {
        foreach (var (name, value) in settings)
        {
            _properties[name] = value;
        }
    }

    /// <summary>Requests a clean shutdown. Does nothing while the node is down or starting.</summary>
    public void BeginStop() => Node.Shard?.Post(this, 0);

    /// <summary>
    /// Runs on the node's shard and starts the shutdown requested by <see cref="BeginStop"/>.
    /// </summary>
    public void Run(long token)
    {
        if (ReferenceEquals(_runningOn, Node.Shard))
        {
            _ = _running?.Stop();
        }
    }

    private async EngineTask Run(IShard shard)
    {
        _startedWith = new(_properties);
        Node.RestartBlock.End(_world.Now);
        var tokens = Plan.Security is null ? null : new SimTokens(shard) { Block = Node.RestartBlock };
        var settings = Settings();
        var node = new Testbed.Node.Node(shard, settings, tokens)
        {
            Store = StoreUrl.Of(settings.Values) is null ? null : _world.Store.Connect(Node.Shard!),
            FeatureRanges = HasOlderRelease ? OlderRelease.Ranges : Features.Supported,
        };
        node.Restart.Source = _ => NextStarts.Of(this, _own, settings, shard);
        _watcher = new MetadataWatcher(node.Metadata, Node.Id, _cluster);
        node.Metadata.Watch(_watcher);
        _cluster.Oracles.Audit?.Watch(Node, node, new Dictionary<string, string>(_properties));
        _cluster.Oracles.Shares?.Watch(Node.Shard!, node, _startedWith);
        var problem = node.Listen();
        if (problem is null)
        {
            var outcome = await node.Boot();
            problem = outcome.Problem;
        }
        if (problem is not null)
        {
            OnRefused(shard, problem);
            return;
        }
        _world.Promises.Count(RunPromises.Starts);
        (_running, _runningOn) = (node, shard);
        Node.View = new BrokerView(node, _own);
    }

    private void OnRefused(IShard shard, string problem)
    {
        var excuse = Excuse.Damage.If(_cluster.Plan.Promises != PromiseScope.All);
        if (_world.Promises.Judges(RunPromises.Starts, excuse.Or(Excuse.Fault.If(DiskTroubles > 0))))
        {
            var words = $"the node failed to start: {problem}";
            _world.Fail(new BrokenPromise(RunPromises.Starts, words), Node.Id);
            return;
        }
        _world.Trace.Mark(Node.Id, "start-refused");
        _world.At(_world.Now.PlusMs(StartAgainMs), () =>
        {
            if (ReferenceEquals(Node.Shard, shard))
            {
                _cluster.Crash(Node, CrashKind.Process);
                _world.Restart(Node.Id);
            }
        });
    }

    private NodeSettings Settings()
    {
        var reading = NodeProperties.Read(_cluster.Plan, _own, _properties);
        return reading.Settings
            ?? throw new PlanException($"Settings of node {_own.Id}: {string.Join(" ", reading.Errors)}");
    }
}
