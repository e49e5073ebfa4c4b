using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures the longest wait of a small request while three large nodes do heavy work. They have 20,000
/// partitions with two replicas, and 500,000 committed offsets.
/// </summary>
internal sealed class StallFigures(MeasuredCluster cluster, FigureSheet sheet)
{
    private const int TopicCount = 200;
    private const int PartitionsPerTopic = 100;
    private const int GroupCount = 5_000;
    private const int SettleMs = 3_000;
    private const int WatchMs = 5_000;    // after the cause of a stall
    private const int PatienceMs = MeasuredCluster.PatienceMs;

    private Admin Admin => field ??= new(cluster.Client);

    /// <summary>Large clusters are never idle, so only one of them runs at a time.</summary>
    public static async Task Run(IEnumerable<Product> products, FigureSheet sheet)
    {
        foreach (var product in products)
        {
            await MeasuredCluster.Of(
                [product.With("log.cleaner.backoff.ms=2000")], 3, it => new StallFigures(it[0], sheet).Run());
        }
    }

    private async Task Run()
    {
        await Fill();
        await Scrape();    // loads the web server
        for (var round = 0; round < Turns.Few; round++)
        {
            await Measure("`/metrics`", cluster.Ids, Scrape);
            await Measure("the deletion of a topic", cluster.Ids, () => Delete($"large-{round}"));
            await Measure("compaction", cluster.Ids, () => FeedCleaner($"compacted-{round}"));
        }
        for (var round = 0; round < Turns.Few; round++)
        {
            if (round > 0)
            {
                await cluster.Boot(cluster.Ids);    // a real failover runs code that is not optimized yet
                await cluster.Clients.Do(Balance);
            }
            var quorum = await cluster.Clients.Run(() => Admin.DescribeQuorum(PatienceMs));
            var controller = quorum.Value!.Leader.Value;
            await Measure("a failover", cluster.Ids.Except([controller]), () =>
            {
                cluster.Signal(controller, "KILL");
                return Task.CompletedTask;
            });
        }
    }

    private async Task Fill()
    {
        foreach (var some in Enumerable.Range(0, TopicCount).Chunk(20))
        {
            await cluster.Create([.. some.Select(it => new NewTopic($"large-{it}", PartitionsPerTopic, 2))]);
        }
        foreach (var some in Enumerable.Range(0, GroupCount).Chunk(100))
        {
            await Task.WhenAll(some.Select(group => cluster.Clients.Do(() => Commit(group))));
        }
        await Task.Delay(SettleMs);
    }

    private async EngineTask Commit(int group)
    {
        var offsets = new SortedDictionary<TopicPartition, OffsetAndMetadata>();
        for (var i = 0; i < PartitionsPerTopic; i++)
        {
            offsets.Add(new($"large-{group % TopicCount}", i), new(Offset.Zero));
        }
        Invariant.Assert((await Admin.AlterGroupOffsets($"group-{group}", offsets, PatienceMs)).IsOk);
    }

    /// <summary>Waits until all replicas are in sync, and the preferred ones lead.</summary>
    private async EngineTask Balance()
    {
        while (!(await Admin.ListTopics(PatienceMs)).Value!.SelectMany(static it => it.Partitions)
            .All(static it => it.Isr.Count == it.Replicas.Count && it.Leader.Value == it.Replicas[0]))
        {
            var request = new ElectLeadersRequest { TopicPartitions = null };
            await cluster.Client.Send<ElectLeadersResponse>(new NodeId(1), request, new(PatienceMs));
            await cluster.Shard.Delay(500);
        }
        await cluster.Shard.Delay(SettleMs);
    }

    private async Task Scrape()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await http.GetByteArrayAsync(cluster.HttpOf(1, "/metrics"));
    }

    private Task Delete(string topic) => cluster.Clients.Do(
        async () => Invariant.Assert((await Admin.DeleteTopics([topic], PatienceMs)).IsOk));

    /// <summary>Writes 300 MB that gzip shrinks a thousandfold, and then rolls the segment.</summary>
    private async Task FeedCleaner(string topic)
    {
        await cluster.Create(new NewTopic(topic, 1, 2)
        {
            Configs = [new("cleanup.policy", "compact"), new("segment.ms", "2000")],
        });
        await cluster.Clients.Do(async () =>
        {
            var options = new ProducerOptions { LingerMs = 0, Codec = CompressionCodec.Gzip };
            var (producer, value) = (new Producer(cluster.Client, options), new byte[500_000]);
            for (var left = 600; left >= 0; left--)
            {
                await cluster.Shard.Delay(left == 0 ? 2_500 : 0);
                byte[] key = [(byte)(left % 200)];
                Invariant.Assert((await producer.Send(new(topic, key, value))).IsStored);
            }
        });
    }

    private async Task Measure(string name, IEnumerable<int> probed, Func<Task> cause)
    {
        var work = CauseAndSettle();
        var longestMs = await Task.WhenAll(probed.Select(id => cluster.Clients.Run(() => Probe(id, work))));
        await work;
        sheet.Add($"Longest stall during {name}", cluster.Name, longestMs.Max(), "ms");

        async Task CauseAndSettle()
        {
            await Task.Delay(100);    // until the probes run
            await cause();
            await Task.Delay(WatchMs);
        }
    }

    private async EngineTask<long> Probe(int id, Task until)
    {
        var (shard, longestMs) = (cluster.Shard, 0L);
        var connection = new BrokerConnection(shard, cluster.AddressOf(id), new ConnectionOptions());
        while (!until.IsCompleted)
        {
            var (began, request) = (shard.Now, new MetadataRequest { Topics = [] });
            var outcome = await connection.Send<MetadataResponse>(request, new(PatienceMs));
            Invariant.Assert(outcome.HasResponse);
            longestMs = long.Max(longestMs, shard.Now.MsSince(began));
            await shard.Delay(2);
        }
        connection.Close();
        return longestMs;
    }
}
