using System.Linq;
using Testbed.Client;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A producer whose records have less time than the longest pause between attempts.</summary>
public sealed class ShortDeliveryTests
{
    [Theory]
    [InlineData(700)]
    [InlineData(1_000)]
    [InlineData(1_500)]
    [Trait("Set", "Slow")]
    public void Goes_on_once_the_cluster_is_well_again(long deliveryMs)
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        bench.Run(() => bench.Admin.CreateTopics([new NewTopic("t", 1, 3)], 5_000));
        var producer = new Producer(bench.Cluster, new ProducerOptions
        {
            LingerMs = 0,
            DeliveryTimeoutMs = deliveryMs,
            RequestTimeoutMs = 300,
        });
        bench.Run(() => producer.Prepare("t", bench.World.Now.PlusMs(10_000)));
        var record = new ProducerRecord("t", null, new byte[10]) { Partition = 0 };
        bench.Send(producer, record);
        var told = new ToldResults();
        Set(bench, "3");
        var other = bench.Ids.First(id => !bench.Node(id).Partitions.Find("t", 0)!.IsLeader);
        bench.Crash(other, CrashKind.Process);
        for (var i = 0; i < 200; i++)
        {
            bench.Do(() => producer.Send(record, told, i));
            bench.World.RunUntil(bench.World.Now.PlusMs(100));
        }
        bench.World.Restart(other);
        Set(bench, "1");
        bench.Until(() => bench.IsReady);
        bench.World.RunUntil(bench.World.Now.PlusMs(10_000));
        told.Results.Clear();
        for (var i = 0; i < 3_000; i++)
        {
            bench.Do(() => producer.Send(record, told, i));
            bench.World.RunUntil(bench.World.Now.PlusMs(100));
        }
        bench.Until(() => told.Results.Count == 3_000);
        var stored = told.Results.Count(static result => result.IsStored);

        Assert.True(stored > 2_900, $"{stored} are stored; the last: {told.Results[^1]}");
    }

    private static void Set(ClusterBench bench, string minInSync)
    {
        var change = new AlterConfigOp("min.insync.replicas", minInSync);
        bench.Run(() => bench.Admin.AlterConfigs(ConfigResourceKind.Topic, "t", [change], 5_000));
    }
}
