using System.Collections.Generic;
using Testbed.Node.Apis;
using Testbed.Node.Boot;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Requests;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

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
        var gate = new VoterGate(node.Shard, quorum, node.Metadata, self.TimeoutMs);
        var settings = QuorumRoles.ControllerOf(node.Settings, self) with
        {
            Knobs = node.Shard.Knobs,
            IsVoter = id => quorum.Voters.Find(id) is not null,
            VoterCount = () => quorum.Voters.Count,
            StateOfProcess = gate.StateOf,
        };
        var controller = new ActiveController(node.Shard, self, settings, node.Metadata, quorum);
        node.Demotions = () => controller.Demotions;
        var values = node.Settings.Values;
        if (values.Get(Setting.Controller.AutoLeaderRebalanceEnable))
        {
            _ = new BalancingSchedule(
                node.Shard, controller,
                values.Duration(Setting.Controller.LeaderImbalanceCheckIntervalSeconds));
        }
        var parts = new ControllerParts(node, _served, controller, quorum, gate);
        foreach (var row in ApiTable.Rows)
        {
            row.AddTo(parts);
        }
        _server!.BecomeReady();
        return controller;
    }
}
