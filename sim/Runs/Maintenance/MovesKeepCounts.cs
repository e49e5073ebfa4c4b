using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks the part of promise V9 about moves. No procedure changes a replication factor, gives up a rack,
/// fills a disk, or moves without a throttle. A partition that is being moved lists its old and its new
/// replicas, and that sum is no factor.
/// </summary>
internal sealed class MovesKeepCounts(Cluster cluster) : IStepWatcher
{
    private readonly HashSet<(TopicPartition Partition, int Count)> _factors = [];    // of the whole run
    private readonly List<(TopicPartition Partition, IReadOnlyList<int> Replicas)> _wrongPlans = [];
    private readonly HashSet<(TopicPartition Partition, int Broker)> _unbegun = [];
    private Offset _seenEnd;

    /// <summary>The broker whose disks have been almost full since before the procedure.</summary>
    public int? TightBroker { get; set; }

    public void OnStepDone(World world, NodeId node)
    {
        var image = cluster.NewestMetadata;
        if (image.AppliedEnd == _seenEnd)
        {
            return;
        }
        _seenEnd = image.AppliedEnd;
        foreach (var topic in image.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                Check(new(topic.Name, partition.Index), partition);
            }
        }
    }

    public void OnMark(World world, NodeId node, string name)
    {
    }

    /// <summary>
    /// The controller may still refuse a wrong plan, and a workload may ask for the same replicas later.
    /// </summary>
    public void OnPlanned(TopicPartition partition, IReadOnlyList<int> replicas)
    {
        cluster.World.Promises.Count(StopsKeepPromises.PromiseId);
        if (!_factors.Contains((partition, replicas.Count)))
        {
            _wrongPlans.Add((partition, replicas));
        }
        var isOnlyMover = cluster.Plan.Topics.Any(it => it.Name == partition.Topic)
            && !cluster.Plan.Clients.Any(static it => it is ReassignerPlan or ClusterAdminPlan);
        var present = cluster.NewestMetadata.Topic(partition.Topic)?.Partitions
            .ElementAtOrDefault(partition.Partition);
        if (!isOnlyMover || present is null)
        {
            return;
        }
        var (added, plan) = (replicas.Except(present.Replicas).ToList(), string.Join(',', replicas));
        _unbegun.UnionWith(added.Select(broker => (partition, broker)));
        if (RackCount(replicas) < RackCount(present.Replicas.Except(present.AddingReplicas)))
        {
            Fail($"plans the replicas {plan} for {partition}, which span fewer racks than it has");
        }
        else if (TightBroker is { } tight && added.Contains(tight))
        {
            Fail($"plans the replicas {plan} for {partition}, although broker {tight} has no room");
        }
    }

    private void Fail(string words) => cluster.World.Fail(
        new BrokenPromise(StopsKeepPromises.PromiseId, $"a procedure {words}"), NodeId.None);

    private bool IsThrottled(TopicPartition name, int receiver)
    {
        var image = cluster.NewestMetadata;
        var list = image.Configs(ConfigResource.OfTopic(name.Topic))
            .Find("follower.replication.throttled.replicas");
        return list?.Split(',').Any(it => it == "*" || it == $"{name.Partition}:{receiver}") == true
            && image.Configs(new ConfigResource(ConfigResourceType.Broker, $"{receiver}"))
                .Find("follower.replication.throttled.rate") is not null;
    }

    private int RackCount(IEnumerable<int> brokers) => brokers
        .Select(id => cluster.NewestMetadata.Broker(new NodeId(id))?.Rack)
        .OfType<string>().Distinct().Count();

    private void Check(TopicPartition name, PartitionImage partition)
    {
        var target = partition.Replicas.Except(partition.RemovingReplicas).ToList();
        if (_wrongPlans.Exists(IsTarget)
            && !_factors.Contains((name, target.Count))
            && !cluster.Oracles.RequestedMoves.Exists(IsTarget))
        {
            Fail($"gives {name} the replicas {string.Join(',', target)}, and so another number of them");
        }
        foreach (var receiver in partition.AddingReplicas.Where(it => _unbegun.Remove((name, it))))
        {
            if (cluster.Plan.Faults.Count == 0 && cluster.Machine(receiver).Running is not null
                && !IsThrottled(name, receiver))
            {
                Fail($"moves {name} to broker {receiver} without a throttle");
            }
        }
        _factors.Add((name, target.Count));

        bool IsTarget((TopicPartition Partition, IReadOnlyList<int> Replicas) move) =>
            move.Partition == name && move.Replicas.SequenceEqual(target);
    }
}
