using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// A new controller knows the brokers from the log, but has had no heartbeat yet. Some brokers may be down
/// and may have lost their disks.
/// </summary>
public sealed class UnheardBrokerTests
{
    private const string Topic = "t";
    private const int Partitions = 6;

    /// <summary>All crash, one loses its disk and is the first to start again.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Who_has_lost_its_disk_is_not_left_alone_with_a_partition(int lost)
    {
        var bench = Begin(seed: 20);
        foreach (var id in bench.Ids)
        {
            bench.Crash(id, CrashKind.Process);
        }
        var order = bench.Ids.OrderBy(id => id.Value != lost).ToList();
        bench.World.Node(order[0]).Disks[0].Wipe();
        foreach (var id in order)
        {
            bench.World.Restart(id);
            bench.World.RunForMs(2_000);
        }
        bench.Until(() => bench.IsReady);
        bench.Until(() => Images(bench).All(static one => one.Leader != NodeId.None && one.Isr.Count == 2));
        Assert.All(Images(bench), one => Assert.Equal(
            new Offset(1), bench.Node(one.Leader).Partitions.Find(Topic, one.Index)!.Log.EndOffset));
    }

    /// <summary>
    /// Each partition has two replicas. Where the one that dies was a follower the other goes on leading.
    /// </summary>
    [Fact]
    public void Leaders_that_live_stay_when_the_controller_dies_and_others_are_found_soon()
    {
        for (var seed = 1UL; seed <= 10; seed++)
        {
            var bench = Begin(seed);
            var killed = bench.Controller;
            var before = Images(bench);
            var killedAt = bench.World.Now;
            bench.Crash(killed, CrashKind.Process);
            bench.Until(() => Images(bench).All(
                one => one.Leader != NodeId.None && !one.Isr.Contains(killed.Value)));
            Assert.InRange(bench.World.Now.MsSince(killedAt), 0, 250);
            Assert.All(before.Zip(Images(bench)), pair => Assert.True(
                pair.First.Leader == killed || pair.First.LeaderEpoch == pair.Second.LeaderEpoch));
        }
    }

    private static ClusterBench Begin(ulong seed)
    {
        var bench = new ClusterBench(seed, count: 3);
        bench.Run(() => bench.Admin.CreateTopics([new NewTopic(Topic, Partitions, 2)], 5_000));
        SendAll(bench);
        return bench;
    }

    private static void SendAll(ClusterBench bench)
    {
        var producer = new Producer(bench.Cluster, new ProducerOptions());
        bench.Run(() => producer.Prepare(Topic, bench.World.Now.PlusMs(10_000)));
        var told = new ToldResults();
        bench.Do(() =>
        {
            for (var i = 0; i < Partitions; i++)
            {
                producer.Send(new ProducerRecord(Topic, null, new byte[] { 1 }) { Partition = i }, told, i);
            }
        });
        bench.Until(() => told.Results.Count == Partitions);
        Assert.All(told.Results, static result => Assert.True(result.IsStored));
    }

    private static IReadOnlyList<PartitionImage> Images(ClusterBench bench) =>
        bench.Node(bench.Running).Metadata.Image.Topic(Topic)!.Partitions;
}
