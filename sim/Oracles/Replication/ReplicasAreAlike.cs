using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that all replicas catch up and have the same batches after producers have stopped. Batches that
/// retention has deleted on any replica are not compared, and neither are compacted partitions.
/// </summary>
internal sealed class ReplicasAreAlike(ReplicaLogs logs, Func<MetadataImage> newest)
{
    public const string PromiseId = "L5";

    /// <summary>
    /// Whether no reassignment is running, and all replicas are in the ISR with equal log end offsets and
    /// high watermarks.
    /// </summary>
    public bool AreTogether(World world) => newest().Topics.All(topic => topic.Partitions.All(partition =>
        !partition.IsReassigned
        && partition.Isr.Count == partition.Replicas.Count
        && Views(world, topic, partition).Select(static view => (view?.End, view?.HighWatermark))
            .Distinct().ToList() is [(not null, _)]));

    public void Check(World world)
    {
        foreach (var topic in newest().Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                Check(world, topic, partition);
            }
        }
    }

    private static PartitionView?[] Views(World world, TopicImage topic, PartitionImage partition) =>
    [
        .. partition.Replicas.Select(id =>
            world.Node(new NodeId(id)).View?.Find(new TopicPartition(topic.Name, partition.Index))),
    ];

    private void Check(World world, TopicImage topic, PartitionImage partition)
    {
        var name = new TopicPartition(topic.Name, partition.Index);
        if (partition.Replicas.Count == 1 || logs.IsCompacted(name)
            || !world.Promises.Judges(PromiseId, world.Damage.ExcuseForAll))
        {
            return;
        }
        var start = Views(world, topic, partition).Max(static view => view?.Start) ?? Offset.Zero;
        var leader = logs.Of(partition.Leader, name).From(start).ToList();
        foreach (var replica in partition.Replicas.Select(static id => new NodeId(id)))
        {
            var other = logs.Of(replica, name).From(start).ToList();
            if (!other.SequenceEqual(leader))
            {
                var words = $"{name}: replicas have different batches: node {replica} has {other.Count} from "
                    + $"{start} on, leader {partition.Leader} has {leader.Count}";
                world.Fail(new BrokenPromise(PromiseId, words), replica);
                return;
            }
        }
    }
}
