using System.Linq;
using Testbed.Client;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A topic that takes small batches only for a while.</summary>
public sealed class BatchSizeTests
{
    private readonly ClusterBench _bench = new(seed: 1, count: 3);

    [Fact]
    public void Batches_grow_again()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 3)], 5_000));
        var producer = new Producer(_bench.Cluster, new ProducerOptions { LingerMs = 5 });
        _bench.Run(() => producer.Prepare("t", _bench.World.Now.PlusMs(10_000)));
        SetLargest(200);
        SendAll(producer, 100);
        SetLargest(1_000_000);
        SendAll(producer, 5_000);
        SendAll(producer, 100);

        var leader = _bench.Ids.Select(id => _bench.Node(id).Partitions.Find("t", 0)!)
            .First(static partition => partition.IsLeader);
        var last = leader.Log.Producers.All.First().Last;
        Assert.True(last.EndOffset - last.BaseOffset > 50, $"{last}");
    }

    private void SendAll(Producer producer, int count)
    {
        var told = new ToldResults();
        _bench.Do(() =>
        {
            for (var i = 0; i < count; i++)
            {
                producer.Send(new ProducerRecord("t", null, new byte[50]) { Partition = 0 }, told, i);
            }
        });
        _bench.Until(() => told.Results.Count == count);
    }

    private void SetLargest(int bytes)
    {
        var change = new AlterConfigOp("max.message.bytes", $"{bytes}");
        _bench.Run(() => _bench.Admin.AlterConfigs(ConfigResourceKind.Topic, "t", [change], 5_000));
    }
}
