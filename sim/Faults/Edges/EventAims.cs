using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Faults;

/// <summary>
/// Counts the events of each kind, and starts the <see cref="AtEvent"/> faults that choose one. A new trace
/// event, mark, API or type of file thereby becomes a target without a change here.
/// </summary>
internal sealed class EventAims(FaultInjector scene) : IOracle, IStepWatcher, IMessageWatcher, IDiskWatcher
{
    private const long TicksPerUs = 10;
    private const long StopMsMax = 1_500;

    private readonly List<AtEvent> _waiting = [];
    private readonly Dictionary<ulong, long> _counts = [];    // by the hash of the kind
    private readonly List<int> _nodes = [.. scene.Cluster.NodeIds];

    public void Watch()
    {
        scene.World.Trace.AddOracle(this);
        scene.World.Trace.AddStepWatcher(this);
        scene.World.Trace.AddMessageWatcher(this);
        scene.World.Trace.AddDiskWatcher(this);
    }

    public void Add(AtEvent fault) => _waiting.Add(fault);

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened) =>
        OnMark(world, node, happened.Name);

    public void OnMark(World world, NodeId node, string name)
    {
        if (_nodes.Contains(node.Value) && !name.StartsWith("fault", StringComparison.Ordinal)
            && Choose(EventOrigin.State, 0, name) is { } fault)
        {
            Strike(fault, name, node.Value, null);
        }
    }

    public void OnSent(World world, in NetworkMessage message)
    {
        var isFromNode = _nodes.Contains(message.From.Value);
        var way = message.IsResponse ? "response" : isFromNode ? "request of a node" : "request";
        if (Choose(EventOrigin.Message, (long)message.Api, way) is { } fault)
        {
            var (node, peer) = isFromNode ? (message.From, message.To) : (message.To, message.From);
            Strike(fault, $"{message.Api} {way}", node.Value, peer.Value);
            if (fault.Effect == EventEffect.Hold)
            {
                world.Network.HoldSending(EndOf(fault));
                scene.EndAfter(fault, fault.ForMs, static () => { });
            }
        }
    }

    public void OnDiskAsked(World world, SimDisk disk, in DiskRequest request)
    {
        if (Choose(EventOrigin.Disk, (long)request.Kind, TypeOf(request.Path)) is not { } fault)
        {
            return;
        }
        var (node, chosen) = (disk.Node.Value, request);
        Strike(fault, $"{request.Kind} {request.Path}", node, null);
        if (fault.Effect == EventEffect.Fail)
        {
            scene.Begin(new IoErrorOnce(node, disk.Name, request.Kind, fault.ForMs) { Id = fault.Id });
        }
        else if (fault.Effect == EventEffect.Hold)
        {
            var end = EndOf(fault);
            if (fault.ForMs >= DelayMeter.StallMs)
            {
                disk.HeldUntil = Instant.Max(disk.HeldUntil ?? end, end);
            }
            scene.Trouble(fault, node, disk.Name, fault.ForMs, (in DiskRequest asked) =>
                new DiskFault(ExtraTicks: asked == chosen ? Math.Max(0, end.Ticks - world.Now.Ticks) : 0));
        }
    }

    void IStepWatcher.OnStepDone(World world, NodeId node)
    {
    }

    void IMessageWatcher.OnReceived(World world, in NetworkMessage message, Instant leftAt)
    {
    }

    void IDiskWatcher.OnDiskDone(World world, SimDisk disk, in DiskRequest request, IoStatus status)
    {
    }

    /// <summary>Returns the end of a file's name, after all offsets, ids and partition numbers.</summary>
    private static ReadOnlySpan<char> TypeOf(ReadOnlySpan<char> path) =>
        path[(path.LastIndexOfAnyInRange('0', '9') + 1)..];

    private Instant EndOf(AtEvent fault) => Instant.Min(scene.World.Now.PlusMs(fault.ForMs), scene.HealsAt);

    /// <summary>The choice depends on no other kind of event, so a failure can be shrunk.</summary>
    private AtEvent? Choose(EventOrigin source, long number, ReadOnlySpan<char> name)
    {
        if (scene.World.Now >= scene.HealsAt)
        {
            return null;
        }
        var kind = StableHash.Add(StableHash.Add(scene.World.Seed, number), name);
        var count = _counts[kind] = _counts.GetValueOrDefault(kind) + 1;
        foreach (var fault in _waiting)
        {
            var oneIn = fault.Event is null ? count * fault.OneIn : fault.OneIn;
            if (fault.Source == source && (fault.Event is null || name.SequenceEqual(fault.Event))
                && StableHash.Finish(StableHash.Add(StableHash.Add(kind, count), fault.Id))
                    % (ulong)oneIn == 0)
            {
                _waiting.Remove(fault);
                return fault;
            }
        }
        return null;
    }

    /// <summary>A fault other than hold and fail begins after the current unit of work.</summary>
    private void Strike(AtEvent fault, string happened, int node, int? peer)
    {
        var world = scene.World;
        var random = world.Stream(AtEvent.Named, fault.Id);
        var others = _nodes.Where(id => id != node).DefaultIfEmpty(node).ToList();
        var other = peer ?? others[random.Below(others.Count)];
        var (victim, partner) = fault.HitsPeer ? (other, node) : (node, other);
        Fault? then = fault.Effect switch
        {
            EventEffect.Hold or EventEffect.Fail => null,
            EventEffect.Pause => new Pause(victim, fault.ForMs),
            EventEffect.CutOff => new NetworkPartition([victim], fault.ForMs),
            EventEffect.Reset => new ConnectionReset(victim, partner),
            EventEffect.PowerCut when _nodes.Contains(victim) => new PowerCut(victim, fault.ForMs),
            EventEffect.Stop when _nodes.Contains(victim) =>
                new Restart(victim, random.Between(1, StopMsMax), fault.ForMs),
            _ => new ProcessCrash(victim, fault.ForMs),
        };
        world.At(world.After(fault.AfterUs * TicksPerUs), () =>
        {
            world.Trace.Fact(new NodeId(node), new FaultAimed(fault.Id, happened));
            scene.Mark(fault);
            if (then is not null && world.Now < scene.HealsAt)
            {
                scene.Begin(then with { Id = fault.Id });
            }
        });
    }
}

/// <summary>Trace event: an <see cref="AtEvent"/> fault has chosen its event.</summary>
internal readonly record struct FaultAimed(int Fault, string Event) : ITraceEvent
{
    public string Name => "fault-aimed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("fault", Fault);
        fields.Add("event", Event);
    }
}
