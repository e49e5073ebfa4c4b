using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Net.Http;
using System.Threading.Tasks;
using Testbed.Client;

namespace Testbed.Tests.Benchmarks;

/// <summary>Measures the metrics and the schema registry of one node.</summary>
internal sealed class HttpFigures(IReadOnlyList<Product> products, FigureSheet sheet)
{
    private const int SchemaCount = 10_000;

    public Task Run() => MeasuredCluster.Of(products, 1, async clusters =>
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var loads = new List<Load>();
        foreach (var node in clusters)
        {
            await node.Create(new NewTopic("idle", 1_000, 1));
            await Parallel.ForAsync(0, SchemaCount, async (it, _) => await Post(http, node, it, "/versions"));
            loads.Add(LoadOf("`/metrics`", node, _ => Get(http, node, "/metrics")));
            loads.Add(LoadOf("a schema by its id", node, it => Get(http, node, $"/schemas/ids/{it + 1}")));
            loads.Add(LoadOf("a schema by its text", node, it => Post(http, node, it, "")));
        }
        await Turns.Measure(sheet, loads);
    });

    /// <param name="name">The end of the row's name.</param>
    /// <param name="node">The node.</param>
    /// <param name="request">Gets the number of a random schema.</param>
    private static Load LoadOf(string name, MeasuredCluster node, Func<int, Task> request) =>
        new($"Processor time for {name}", node, async () =>
        {
            var (count, watch) = (0L, Stopwatch.StartNew());
            for (; watch.ElapsedMilliseconds < Load.TurnMs; count++)
            {
                await request(Random.Shared.Next(SchemaCount));
            }
            return count;
        });

    private static Task<byte[]> Get(HttpClient http, MeasuredCluster node, string path) =>
        http.GetByteArrayAsync(node.HttpOf(1, path));

    private static async Task Post(HttpClient http, MeasuredCluster node, int number, string action)
    {
        var schema = $$"""{\"type\":\"fixed\",\"name\":\"F{{number}}\",\"size\":4}""";
        using var body = new StringContent($$"""{"schema":"{{schema}}"}""", null, "application/json");
        using var response = await http.PostAsync(node.HttpOf(1, $"/subjects/s{number}{action}"), body);
        response.EnsureSuccessStatusCode();
    }
}
