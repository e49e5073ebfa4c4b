using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>The slowness and the damage that heartbeats have reported to one controller.</summary>
internal sealed class ReportedSickness
{
    /// <summary>The shortest demotion, less a tenth for the drift of clocks.</summary>
    private const long WaitMsMin = 4_500;

    private readonly SortedDictionary<int, BrokerHeartbeatRequest> _heartbeats = [];
    private readonly HashSet<int> _relapsing = [];
    private (long Epoch, Instant ReturnsAt) _demotion;

    public int Demoted { get; private set; } = -1;

    public void OnHeartbeat(JudgedStep step, BrokerHeartbeatRequest request, BrokerHeartbeatResponse response)
    {
        _heartbeats[request.BrokerId] = request;
        var id = response.DemotedBroker;
        step.Require(
            id < 0 || id == Demoted || _heartbeats.Values.Any(it => Accuses(it, id)),
            $"broker {id} is demoted, although nobody calls it slow");
        step.Require(
            Demoted < 0 || id >= 0 || step.Now >= _demotion.ReturnsAt
                || step.After.Broker(new NodeId(Demoted)) is not { IsActive: true } broker
                || broker.Epoch != _demotion.Epoch,
            $"broker {Demoted} returns too soon after its demotion, so its leaderships flap");
        if (id >= 0 && id != Demoted)
        {
            var waitMs = _relapsing.Add(id) ? WaitMsMin : 2 * WaitMsMin;
            _demotion = (step.After.Broker(new NodeId(id))!.Epoch, step.Now.PlusMs(waitMs));
        }
        Demoted = id;
    }

    /// <summary>Whether the leader may be the only replica with a record of acks=1.</summary>
    public bool MayLoseRecords(Uuid topic, PartitionImage partition) =>
        (_heartbeats.GetValueOrDefault(partition.Leader.Value) is { HasStoppedEarlyAcks: true }
            ? [partition.Leader.Value]
            : partition.Isr)
        .Any(id => _heartbeats.GetValueOrDefault(id)?.EarlyAckTopics.Contains(topic) == true);

    public void OnRegistered(int broker) => _heartbeats.Remove(broker);

    public bool IsUnfit(Uuid topic, PartitionImage partition, int broker) =>
        IsSick(topic, partition, broker) || _heartbeats.GetValueOrDefault(broker)?.RefusesLeadership == true;

    public bool IsSick(Uuid topic, PartitionImage partition, int broker) => broker == Demoted
        || (_heartbeats.TryGetValue(broker, out var last)
            && last.DamagedLogs.Exists(it => it.TopicId == topic && it.PartitionIndex == partition.Index));

    private static bool Accuses(BrokerHeartbeatRequest report, int broker) => (sbyte)Slowness.Slow
        <= (report.BrokerId == broker
            ? sbyte.Max(report.DiskSlowness, report.ProcessSlowness)
            : report.Peers.Where(it => it.BrokerId == broker)
                .Sum(static it => sbyte.Max(it.AsLeader, it.AsFollower)));
}
