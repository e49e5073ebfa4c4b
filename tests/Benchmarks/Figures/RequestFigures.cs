using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Net;

namespace Testbed.Tests.Benchmarks;

/// <summary>Measures the processor time of requests, on one node and with three replicas.</summary>
internal sealed class RequestFigures(IReadOnlyList<Product> products, FigureSheet sheet)
{
    private const string Writers = "32 writers";

    /// <summary>The same node serves the requests with and without TLS.</summary>
    public Task OfOneNode() => MeasuredCluster.Of(products, 1, MeasureRequests, hasTls: true);

    public Task OfReplicas() => MeasuredCluster.Of(products, 3, async clusters =>
    {
        await Task.WhenAll(clusters.Select(RequestLoads.Prepare));
        var writes = clusters.Select(WritesOf).ToList();
        await Turns.Measure(sheet, [.. writes.SelectMany(static it => it)]);
        sheet.Flush();
        foreach (var (cluster, plain) in clusters.Zip(writes))
        {
            await MeasuredCluster.Of([cluster.Product], 3, it => CompareBesideIdle(it[0], plain));
        }
    });

    private static Load[] WritesOf(MeasuredCluster cluster)
    {
        var loads = new RequestLoads(cluster, cluster.Options);
        return
        [
            loads.Produce($"a replicated write, {Writers}", 1, RequestLoads.WriterCount),
            loads.Produce("a replicated write, one writer", 1),
        ];
    }

    private static Load[] RequestsOf(RequestLoads loads, string how) =>
    [
        loads.Produce($"a Produce of 1 KiB{how}", 1),
        loads.Produce($"a Produce of 16 KiB{how}", 16),
        loads.Fetch($"a Fetch of 64 KiB{how}", 64),
        loads.Fetch($"a Fetch of 1 MiB{how}", 1024),
        loads.Connect($"a new connection{how}"),
    ];

    private async Task MeasureRequests(MeasuredCluster[] clusters)
    {
        var (loads, logins) = (new List<Load>(), new List<ClientSecurity>());
        foreach (var cluster in clusters)
        {
            await RequestLoads.Prepare(cluster);
            logins.Add(new ClientSecurity(cluster.Secure.ClientSettings));
            var secure = new ClusterOptions
            {
                Bootstrap = [cluster.SecureAddress],
                Connections = new() { Security = logins[^1].Connections },
            };
            var plain = new RequestLoads(cluster, cluster.Options);
            loads.Add(plain.Produce($"a Produce of 1 KiB, {Writers}", 1, RequestLoads.WriterCount));
            loads.AddRange(RequestsOf(plain, ""));
            loads.AddRange(RequestsOf(new(cluster, secure), " with TLS"));
        }
        await Turns.Measure(sheet, loads);
        logins.ForEach(static it => it.Dispose());
    }

    /// <summary>Each sample is the ratio of two consecutive turns on two clusters of one product.</summary>
    private async Task CompareBesideIdle(MeasuredCluster cluster, Load[] plain)
    {
        await RequestLoads.Prepare(cluster);
        var writes = WritesOf(cluster);
        await Turns.Warm(sheet, writes[..1]);    // later, Kafka takes too few writes to get warm
        await cluster.Create([.. Enumerable.Range(0, 4).Select(it => new NewTopic($"idle-{it}", 1_000, 3))]);
        Load[] crowded =
        [
            writes[0] with { Row = $"Cost beside 4,000 idle partitions, {Writers}" },
            writes[1] with { Row = "Cost beside 4,000 idle partitions, one writer" },
        ];
        await Turns.Warm(sheet, crowded);
        foreach (var (with, without) in Turns.Of(crowded.Zip(plain), Turns.Many))
        {
            var ratio = await Turns.Take(sheet, with) / await Turns.Take(sheet, without);
            sheet.Add(with.Row, cluster.Name, ratio, "times");
        }
    }
}
