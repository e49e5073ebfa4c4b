using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Tests.Benchmarks;

/// <summary>Measures the time from the loss of a partition's leader to the next acknowledgement.</summary>
internal sealed class FailoverFigures(IReadOnlyList<Product> products, FigureSheet sheet)
{
    private const int TimeoutMs = 1_000;    // a frozen broker holds each request for this long

    public Task Run() => MeasuredCluster.Of(products, 3, async clusters =>
    {
        foreach (var cluster in Turns.Of(clusters, Turns.Many))
        {
            var frozen = await Measure("Pause after a leader freezes", cluster, "STOP");
            cluster.Signal(frozen, "CONT");
            await cluster.WaitForAll();
            await cluster.Boot(await Measure("Pause after `kill -9` of a leader", cluster, "KILL"));
        }
    });

    /// <summary>Sends the signal to the leader of a new topic, and returns that node.</summary>
    private async Task<int> Measure(string row, MeasuredCluster cluster, string signal)
    {
        var topic = $"failover-{Guid.NewGuid():N}";
        await cluster.Create(new NewTopic(topic, 1, 3));
        var options = cluster.Options with
        {
            RequestTimeoutMs = TimeoutMs,
            MetadataTimeoutMs = TimeoutMs,
            Connections = new() { SetupTimeoutMs = TimeoutMs },
        };
        var (leader, pause) = await cluster.Clients.Run(async () =>
        {
            var client = new ClusterClient(cluster.Shard, options);
            var producer = new Producer(client, new() { LingerMs = 0, RequestTimeoutMs = TimeoutMs });
            var record = new ProducerRecord(topic, null, new byte[1024]) { Partition = 0 };
            Invariant.Assert((await producer.Send(record)).IsStored);
            var (id, watch) = (client.KnownLeader(new(topic, 0)).Leader.Node.Value, Stopwatch.StartNew());
            cluster.Signal(id, signal);
            await cluster.Shard.Delay(10);    // until the signal has reached all threads
            Invariant.Assert((await producer.Send(record)).IsStored);
            client.Close();
            return (id, watch.Elapsed);
        });
        sheet.Add(row, cluster.Name, pause.TotalSeconds, "s");
        return leader;
    }
}
