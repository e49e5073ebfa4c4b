using System;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>A current librdkafka has five requests in flight while each broker is killed in turn.</summary>
public sealed class PipelinedProducerTests
{
    private const string Topic = "numbers";

    [FactWith(Need.Long | Need.Kcat)]
    public async Task Every_record_is_stored_once_and_in_order()
    {
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork());
        var topic = new ReplicatedTopic(cluster, Topic, partitionCount: 6);
        await topic.Create("min.insync.replicas=2");
        var settings = new ProducerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            EnableIdempotence = true,
            BatchNumMessages = 1,    // librdkafka limits the records in flight, not the batches
            LingerMs = 0,
        };
        using var producer = new ProducerBuilder<string, string>(settings)
            .SetLogHandler(static (_, _) => { }).Build();
        var count = 0;

        foreach (var node in cluster.Nodes)
        {
            var sent = Enumerable.Range(count, 3_000)
                .Select(it => producer.ProduceAsync(Topic, new() { Key = $"{it % 100}", Value = $"{it}" }))
                .ToList();
            count += sent.Count;
            await sent[100];
            await node.Kill();
            await node.Restart();
            await Task.WhenAll(sent).WaitAsync(TimeSpan.FromMinutes(2));
            await topic.IsInSync();
        }

        Assert.Equal(Delivery.Perfect(count), Delivery.Of(await topic.Read(), count));
    }
}
