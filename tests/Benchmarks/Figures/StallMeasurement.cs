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
internal sealed class StallMeasurement(MeasuredCluster nodes, ClusterClient cluster, FigureSink report)
{
    private const int TopicCount = 200;
    private const int PartitionsPerTopic = 100;
    private const int GroupCount = 5_000;
    private const int PatienceMs = 600_000;

    private readonly Admin _admin = new(cluster);
    private readonly List<int> _running = [1, 2, 3];

    private IShard Shard => cluster.Shard;

    public static Task Run(MeasuredCluster nodes, FigureSink report) => BrokerMeasurement.OnShard(
        connect => new StallMeasurement(nodes, connect(nodes.Bootstrap), report).Run());

    private async EngineTask Run()
    {
        await Fill();
        await Scrape();    // loads the web server
        await Measure("`/metrics`", Scrape);
        await Measure("the deletion of a topic", async () =>
            Invariant.Assert((await _admin.DeleteTopics(["large-0"], PatienceMs)).IsOk));
        await Measure("compaction", FeedCleaner);
        var quorum = await cluster.Send<DescribeQuorumResponse>(
            new NodeId(1),
            new DescribeQuorumRequest
            {
                Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new()] }],
            },
            new(PatienceMs));
        var controller = quorum.Response!.Topics[0].Partitions[0].LeaderId;
        _running.Remove(controller);
        await Measure("a failover", async () =>
        {
            await Shard.Delay(100);
            nodes.Nodes[controller - 1].Kill();
        });
    }

    private async EngineTask Fill()
    {
        foreach (var some in Enumerable.Range(0, TopicCount).Chunk(20))
        {
            var topics = some.Select(static it => new NewTopic($"large-{it}", PartitionsPerTopic, 2));
            await BrokerMeasurement.Create(cluster, [.. topics]);
        }
        foreach (var some in Enumerable.Range(0, GroupCount).Chunk(100))
        {
            foreach (var commit in some.Select(Commit).ToList())
            {
                await commit;
            }
        }
        await Shard.Delay(5_000);
    }

    private async EngineTask Commit(int group)
    {
        var offsets = new SortedDictionary<TopicPartition, OffsetAndMetadata>();
        for (var i = 0; i < PartitionsPerTopic; i++)
        {
            offsets.Add(new($"large-{group % TopicCount}", i), new(Offset.Zero));
        }
        Invariant.Assert((await _admin.AlterGroupOffsets($"group-{group}", offsets, PatienceMs)).IsOk);
    }

    private async EngineTask Scrape()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var page = http.GetByteArrayAsync(nodes.MetricsOf(1));
        while (!page.IsCompleted)
        {
            await Shard.Delay(10);
        }
        Invariant.Assert(page.IsCompletedSuccessfully);
    }

    /// <summary>Writes 300 MB that gzip shrinks a thousandfold, and then rolls the segment.</summary>
    private async EngineTask FeedCleaner()
    {
        var topic = new NewTopic("compacted", 1, 2)
        {
            Configs = [new("cleanup.policy", "compact"), new("segment.ms", "2000")],
        };
        await BrokerMeasurement.Create(cluster, [topic]);
        var producer = new Producer(cluster, new() { LingerMs = 0, Codec = CompressionCodec.Gzip });
        var value = new byte[500_000];
        for (var left = 600; left >= 0; left--)
        {
            await Shard.Delay(left == 0 ? 2_500 : 0);
            byte[] key = [(byte)(left % 200)];
            Invariant.Assert((await producer.Send(new(topic.Name, key, value))).IsStored);
        }
    }

    private async EngineTask Measure(string name, Func<EngineTask> cause)
    {
        var (longestMs, end) = (0L, Instant.Never);
        var probes = _running.ConvertAll(Probe);
        await cause();
        end = Shard.Now.PlusMs(5_000);
        foreach (var probe in probes)
        {
            await probe;
        }
        report($"Longest stall during {name}", $"{longestMs:N0} ms");

        async EngineTask Probe(int id)
        {
            var connection = new BrokerConnection(Shard, nodes.AddressOf(id), new ConnectionOptions());
            while (Shard.Now < end)
            {
                var (began, request) = (Shard.Now, new MetadataRequest { Topics = [] });
                var outcome = await connection.Send<MetadataResponse>(request, new(PatienceMs));
                Invariant.Assert(outcome.HasResponse);
                longestMs = long.Max(longestMs, Shard.Now.MsSince(began));
                await Shard.Delay(2);
            }
            connection.Close();
        }
    }
}
