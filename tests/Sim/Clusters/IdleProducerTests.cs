using System.Linq;
using Testbed.Client;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A producer that brokers have forgotten, as it was idle for producer.id.expiration.ms.</summary>
public sealed class IdleProducerTests
{
    [Fact]
    public void Its_next_records_are_stored_in_order_when_the_first_batch_has_to_be_split()
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        Set(bench, ConfigResourceKind.Broker, "", "producer.id.expiration.ms", "60000");
        bench.Run(() => bench.Admin.CreateTopics([new NewTopic("t", 1, 3)], 5_000));
        var options = new ProducerOptions { LingerMs = 0, BatchSizeBytes = 1_000 };
        var producer = new Producer(bench.Cluster, options);
        bench.Run(() => producer.Prepare("t", bench.World.Now.PlusMs(10_000)));
        var record = new ProducerRecord("t", null, new byte[400]) { Partition = 0 };
        bench.Send(producer, record);
        Set(bench, ConfigResourceKind.Topic, "t", "max.message.bytes", "600");
        bench.World.RunUntil(bench.World.Now.PlusMs(70_000));

        var results = new Told();
        bench.Do(() =>
        {
            for (var i = 0; i < 3; i++)
            {
                producer.Send(record, results, i);
            }
        });
        bench.Until(() => results.Count == 3);

        Assert.All(results.Offsets, static offset => Assert.True(offset >= 0));
        Assert.Equal(results.Offsets.Order(), results.Offsets);    // in the order of sending
    }

    private static void Set(
        ClusterBench bench, ConfigResourceKind kind, string name, string key, string value) =>
        Assert.Equal(ErrorCode.None, bench.Run(() =>
            bench.Admin.AlterConfigs(kind, name, [new AlterConfigOp(key, value)], 5_000)).Value!.Error);

    private sealed class Told : IProduceListener
    {
        public long[] Offsets { get; } = new long[3];

        public int Count { get; private set; }

        public void OnProduced(long token, in ProduceResult result)
        {
            Offsets[token] = result.Offset.Value;
            Count++;
        }
    }
}
