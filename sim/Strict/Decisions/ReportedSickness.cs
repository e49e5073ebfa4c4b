using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>The slowness and the damage that heartbeats have reported to one controller.</summary>
internal sealed class ReportedSickness
{
    private readonly SortedDictionary<int, BrokerHeartbeatRequest> _heartbeats = [];

    public int Demoted { get; private set; } = -1;

    public void OnHeartbeat(JudgedStep step, BrokerHeartbeatRequest request, BrokerHeartbeatResponse response)
    {
        _heartbeats[request.BrokerId] = request;
        var id = response.DemotedBroker;
        step.Require(
            id < 0 || id == Demoted || _heartbeats.Values.Any(it => Accuses(it, id)),
            $"broker {id} is demoted, although nobody calls it slow");
        Demoted = id;
    }

    public void OnRegistered(int broker) => _heartbeats.Remove(broker);

    public bool IsUnfit(Uuid topic, PartitionImage partition, int broker) => broker == Demoted
        || (_heartbeats.TryGetValue(broker, out var last) && (last.RefusesLeadership
            || last.DamagedLogs.Exists(it => it.TopicId == topic && it.PartitionIndex == partition.Index)));

    private static bool Accuses(BrokerHeartbeatRequest report, int broker) => (sbyte)Slowness.Slow
        <= (report.BrokerId == broker
            ? sbyte.Max(report.DiskSlowness, report.ProcessSlowness)
            : report.Peers.Where(it => it.BrokerId == broker)
                .Sum(static it => sbyte.Max(it.AsLeader, it.AsFollower)));
}
