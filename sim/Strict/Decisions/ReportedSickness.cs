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
    private readonly SortedDictionary<int, (long Epoch, Instant ReturnsAt)> _demotions = [];

    public bool HasDemoted => _demotions.Count > 0;

    public bool IsDemoted(int broker) => _demotions.ContainsKey(broker);

    public void OnHeartbeat(JudgedStep step, BrokerHeartbeatRequest request, BrokerHeartbeatResponse response)
    {
        _heartbeats[request.BrokerId] = request;
        List<int> demoted =
            [.. response.OtherDemotedBrokers.Prepend(response.DemotedBroker).Where(static id => id >= 0)];
        var added = demoted.FindAll(id => !IsDemoted(id));
        foreach (var (id, (epoch, returnsAt)) in _demotions.Where(it => !demoted.Contains(it.Key)).ToList())
        {
            step.Require(
                added.Count > 0 || step.Now >= returnsAt
                    || step.After.Broker(new NodeId(id)) is not { IsActive: true } broker
                    || broker.Epoch != epoch,
                $"broker {id} returns too soon after its demotion, so its leaderships flap");
            _demotions.Remove(id);
        }
        foreach (var id in added)
        {
            step.Require(
                _heartbeats.Values.Any(it => Accuses(it, id)),
                $"broker {id} is demoted, although nobody calls it slow");
            step.Require(
                2 * demoted.Count <= step.After.Brokers.Count(static it => it.IsActive),
                "at most half of the brokers may be demoted");
            step.Require(
                step.Before.PartitionsOn([new NodeId(id)]).Any(static it => it.Partition.Replicas.Count > 1),
                $"broker {id} is demoted, although it has nothing to hand over");
            var waitMs = _relapsing.Add(id) ? WaitMsMin : 2 * WaitMsMin;
            _demotions[id] = (step.After.Broker(new NodeId(id))!.Epoch, step.Now.PlusMs(waitMs));
        }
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

    public bool IsSick(Uuid topic, PartitionImage partition, int broker) => IsDemoted(broker)
        || (_heartbeats.TryGetValue(broker, out var last)
            && last.DamagedLogs.Exists(it => it.TopicId == topic && it.PartitionIndex == partition.Index));

    private static bool Accuses(BrokerHeartbeatRequest report, int broker) => (sbyte)SlownessLevel.Slow
        <= (report.BrokerId == broker
            ? sbyte.Max(report.DiskSlowness, report.ProcessSlowness)
            : report.Peers.Where(it => it.BrokerId == broker)
                .Sum(static it => sbyte.Max(it.AsLeader, it.AsFollower)));
}
