using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Requests;
using Testbed.Sim.Runs;
using Testbed.Wire;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Attaches the oracles of a strict plan, and passes them the nodes' calls and decisions. They stand down
/// once a disk is damaged.
/// </summary>
internal sealed class StrictOracles : IStepWatcher
{
    private const long LookEveryMs = 25;

    private readonly Cluster _cluster;
    private readonly World _world;
    private readonly Dictionary<string, NodeId> _hosts = [];
    private readonly List<ServedCall> _open = [];
    private readonly Disturbances _disturbances;
    private readonly ErrorsHaveCauses _errors;
    private readonly ResponsesArePrompt _responses;
    private readonly ChangesHaveCauses _changes;
    private readonly ClusterSettles _settles;
    private readonly LeadersKeepTheIsr _leaders;
    private readonly ControllerDecisions _decisions;
    private readonly ImagesAreComplete _images;
    private readonly VotersAreAsked _voters;
    private readonly ThrottlesHold _throttles;
    private readonly FailoverIsFast _failover;
    private Instant _lookAt;

    public StrictOracles(Cluster cluster)
    {
        (_cluster, _world) = (cluster, cluster.World);
        foreach (var id in cluster.Plan.MachineIds.Select(static id => new NodeId(id)))
        {
            _hosts.Add(SimNode.HostOf(id), id);
        }
        _disturbances = new Disturbances(cluster);
        _errors = new ErrorsHaveCauses(cluster, _disturbances);
        _responses = new ResponsesArePrompt(cluster, _disturbances);
        _changes = new ChangesHaveCauses(cluster, _disturbances);
        _settles = new ClusterSettles(cluster, _disturbances);
        _leaders = new LeadersKeepTheIsr(cluster);
        _decisions = new ControllerDecisions(cluster, _disturbances);
        _images = new ImagesAreComplete(cluster);
        _voters = new VotersAreAsked(cluster, _disturbances);
        _throttles = new ThrottlesHold(cluster, _disturbances);
        _failover = new FailoverIsFast(cluster, _disturbances);
        IOracle[] oracles = [_changes, _disturbances, _leaders, _decisions, _voters, _failover];
        foreach (var oracle in oracles)
        {
            _world.Trace.AddOracle(oracle);
        }
        _world.Trace.AddStepWatcher(this);
        _world.Network.Hindered = _disturbances.OnHindered;
        _world.Network.Closing = new ConnectionsStayOpen(cluster, _disturbances).OnClosing;
    }

    private bool IsOn => !_world.Damage.IsAny;

    public void OnRequest(NodeId node, Exchange exchange, IRequest request)
    {
        if (IsOn && _hosts.TryGetValue(exchange.Remote.Host, out var sender))
        {
            var call = new ServedCall(_cluster.Machine(node.Value), sender, exchange, request, _world.Now);
            (exchange.Writer.Errors ??= []).Clear();
            _open.Add(call);
            _voters.OnRequest(call);
        }
    }

    public void OnResponse(Exchange exchange, IResponse response)
    {
        if (IsOn && !exchange.IsAbandoned && _open.FindLast(one => one.Exchange == exchange) is { } call)
        {
            _errors.OnResponse(call);
            _responses.Look(call);
            _decisions.OnResponse(call, response);
            _voters.OnResponse(call, response);
            _throttles.OnResponse(call, response);
            DescriptionsAreTrue.Check(_world, call, response);
        }
    }

    public void OnDecided(NodeId node, ControllerStep step)
    {
        if (IsOn)
        {
            _disturbances.OnDecided(step);
            _decisions.OnDecided(node, step);
            _images.OnDecided(node, step);
        }
    }

    public void OnMetadata(NodeId node, MetadataImage image)
    {
        if (IsOn)
        {
            _images.OnApplied(node, image);
        }
    }

    public void OnMark(World world, NodeId node, string name)
    {
    }

    /// <summary>Checks the time limits between events, because a timer would change the run.</summary>
    public void OnStepDone(World world, NodeId node)
    {
        if (world.Now < _lookAt || !IsOn)
        {
            return;
        }
        _lookAt = world.Now.PlusMs(LookEveryMs);
        _disturbances.Look();
        _open.RemoveAll(static call => call.IsOver);
        _open.ForEach(_responses.Look);
        _settles.Look();
        _failover.Look();
        _leaders.Look();
        _decisions.Look();
        _voters.Look();
    }
}
