using System.Collections.Generic;
using Testbed.Node.Boot;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Requests;
using Testbed.Node.Requests.Admin;
using Testbed.Node.Requests.Quorum;
using Testbed.Node.Requests.Reading;
using Testbed.Node.Requests.Security;
using Testbed.Wire.Messages;

namespace Testbed.Node;

/// <summary>
/// Creates and starts the components of a node's controller role. A controller votes in the metadata quorum,
/// and is the active controller while it leads the quorum. Other nodes connect to its controller listeners,
/// which a single-node cluster does not need.
/// </summary>
internal sealed class ControllerServer(NodeContext node)
{
    private readonly ServedApis _served = new();
    private readonly List<int> _ports = [];
    private RequestServer? _server;

    public int ConnectionCount => _server?.ConnectionCount ?? 0;

    /// <summary>Binds the controller listeners. Returns an error message, or null on success.</summary>
    public string? Listen()
    {
        _server = new RequestServer(node, _served);
        return ListenerBinding.Bind(node, node.Settings.ControllerListeners, _server, _ports);
    }

    /// <summary>Creates the controller, registers its handlers and starts serving requests.</summary>
    public ActiveController Start(MetadataQuorum quorum, BrokerIdentity self)
    {
        var settings = QuorumRoles.ControllerOf(node.Settings, self) with { Knobs = node.Shard.Knobs };
        var controller = new ActiveController(node.Shard, self, settings, node.Metadata, quorum);
        var values = node.Settings.Values;
        if (values.Bool("auto.leader.rebalance.enable"))
        {
            _ = new BalancingSchedule(
                node.Shard, controller, values.Duration("leader.imbalance.check.interval.seconds"));
        }
        var admin = new QuorumAdmin(node.Shard, quorum);
        new ControllerRules(node, controller, admin).Add();
        _served.Add(new ApiVersionsHandler(node, _served));
        _served.Add(new QuorumHandler<VoteRequest>(quorum));
        _served.Add(new QuorumHandler<BeginQuorumEpochRequest>(quorum));
        _served.Add(new QuorumHandler<EndQuorumEpochRequest>(quorum));
        _served.Add(new QuorumHandler<FetchRequest>(quorum));
        _served.Add(new QuorumHandler<FetchSnapshotRequest>(quorum));
        admin.AddTo(_served);
        _served.Add(new DescribeConfigsHandler(node));
        _served.Add(new EnvelopeHandler(node.Shard, controller));
        _served.Add(new ImmediateHandler<DescribeClusterRequest>(
            request => ControllersDescription.Respond(quorum, request)));
        foreach (var api in controller.Decisions)
        {
            _served.Add(new DecisionHandler(api, controller));
        }
        SecurityApis.AddTo(_served, node);
        _server!.BecomeReady();
        return controller;
    }
}
