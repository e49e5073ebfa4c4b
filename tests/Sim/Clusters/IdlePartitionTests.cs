using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Fetch sessions skip idle partitions, and still notice each change of one.</summary>
public sealed class IdlePartitionTests
{
    private const int WriteCount = 500;
    private const int LagMaxMs = 4_000;

    private static readonly TopicPartition Idle = new("idle", 7);

    /// <summary>Syncs are short, so that little periodic work falls into the time of the writes.</summary>
    private readonly ClusterBench _bench = new(
        seed: 3,
        count: 3,
        settings: [$"replica.lag.time.max.ms={LagMaxMs}"],
        disk: new() { SyncDelay = new(500, 0, 0, 0) });

    private IEnumerable<Partition> Replicas => _bench.Ids.SelectMany(id => _bench.Node(id).Partitions.All);

    private NodeId Leader =>
        _bench.Node(_bench.Running).Metadata.Image.Topic(Idle.Topic)!.Partitions[Idle.Partition].Leader;

    [LongFact]
    [Trait("Set", "Slow")]
    public void A_replicated_write_costs_the_same_beside_4000_idle_partitions()
    {
        Create("busy", partitions: 1);
        var alone = CostOfWrites();
        Create(Idle.Topic, partitions: 4_000);

        var beside = CostOfWrites();

        Assert.InRange(beside.Reads / alone.Reads, 0.9, 1.1);
        Assert.InRange(beside.AllocatedBytes / alone.AllocatedBytes, 0.5, 1.5);
    }

    [Fact]
    public void A_write_and_a_deletion_in_an_idle_partition_do_not_wait_for_the_next_fetch()
    {
        Create(Idle.Topic, partitions: 100);

        Assert.InRange(MsOf(() => _bench.SendAll(Idle, count: 5)), 0, 50);
        _bench.World.RunForMs(5_000);
        Assert.InRange(MsOf(() => _bench.DeleteBelow(Leader, Idle, offset: 3)), 0, 100);

        Assert.All(
            Replicas.Where(static it => it.Name == Idle),
            static it => Assert.Equal((3L, 5L), (it.Log.StartOffset.Value, it.HighWatermark.Value)));
    }

    [Fact]
    public void A_follower_lags_only_since_its_last_fetch_although_that_skipped_the_partition()
    {
        Create(Idle.Topic, partitions: 100);
        _bench.World.RunForMs(5 * LagMaxMs);
        var leading = Replicas.Single(static it => it.Name == Idle && it.IsLeader).Leading!;
        _bench.Separate(Leader, _bench.Others.First(id => id != Leader));

        _bench.SendAll(Idle, count: 1, isSafe: false);

        var shrunkMs = MsOf(() => _bench.Until(() => leading.Proposed is not null));
        Assert.InRange(shrunkMs, LagMaxMs - 600, 2 * LagMaxMs);
    }

    private void Create(string topic, int partitions)
    {
        Assert.True(_bench.Run(() => _bench.Admin.CreateTopics([new(topic, partitions, 3)], 60_000)).IsOk);
        do
        {
            Assert.True(_bench.World.RunForMs(5_000));
        }
        while (Replicas.Count(it => it.Name.Topic == topic) < 3 * partitions
            || Replicas.Any(static it => it.Leading is { Assignment.Isr.Count: < 3 }));
        Assert.True(_bench.World.RunForMs(5_000));
    }

    private long MsOf(Action action)
    {
        var began = _bench.World.Now;
        action();
        return _bench.World.Now.MsSince(began);
    }

    /// <summary>Counts the leaders' reads. Allocations stand for the work of the followers.</summary>
    private (double Reads, double AllocatedBytes) CostOfWrites()
    {
        var producer = new Producer(_bench.Cluster, new ProducerOptions { LingerMs = 0 });
        var record = new ProducerRecord("busy", null, new byte[100]) { Partition = 0 };
        _bench.Send(producer, record);
        var reads = Replicas.Sum(static it => it.Resting.ReadCount);
        var bytes = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < WriteCount; i++)
        {
            _bench.Send(producer, record);
        }
        bytes = GC.GetAllocatedBytesForCurrentThread() - bytes;
        return (Replicas.Sum(static it => it.Resting.ReadCount) - reads, bytes);
    }
}
