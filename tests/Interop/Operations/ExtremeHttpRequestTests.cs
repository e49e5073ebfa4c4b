using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Server.Web;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>
/// Sends <see cref="ExtremeHttpRequests"/> to a node with the heap of a container of 512 MiB.
/// EXTREME_MINUTES and EXTREME_SEED make a longer run from another seed.
/// </summary>
public sealed class ExtremeHttpRequestTests(ITestOutputHelper output)
{
    private const string HeapLimit = "DOTNET_GCHeapHardLimit";
    private const int Rounds = 6;
    private const int UrlLengthRead = 90_000;
    private const int MiB = 1024 * 1024;

    [Fact]
    public void The_generator_covers_every_route() =>
        Assert.Equal(WebRequests.Routes.Order(StringComparer.Ordinal), ExtremeHttpRequests.Routes.Keys);

    [LongFact]
    public async Task No_request_fails_with_status_500_or_stops_the_node()
    {
        var variables = new Dictionary<string, string> { [HeapLimit] = "0x100000000" };
        await using var broker = await BrokerProcess.StartAt(
            it => it with { Environment = variables }, "offsets.topic.num.partitions=1",
            "message.max.bytes=8000000", "log.retention.check.interval.ms=1000",
            "log.segment.delete.delay.ms=0");

        // A small node refuses the largest batches from a producer, but can have them from a larger node.
        var topicIds = await CreateTopics(broker);
        await broker.Stop();
        variables[HeapLimit] = "0x18000000";
        await broker.Restart();
        using var http = new NodeHttp(broker.HttpUrl);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        (client.BaseAddress, client.Timeout) = (new Uri(broker.HttpUrl), TimeSpan.FromMinutes(3));
        var (seed, minutes) = (Variable("EXTREME_SEED") ?? 1, Variable("EXTREME_MINUTES"));
        var generator = new ExtremeHttpRequests(new Random(seed), topicIds);
        await AssertNamedLimits(http);

        var (statuses, since) = (new List<int>(), Stopwatch.StartNew());
        for (var round = 0; round < Rounds || since.Elapsed.TotalMinutes < minutes; round++)
        {
            var requests = ExtremeHttpRequests.Routes.Keys.Select(generator.Draw).ToList();
            var where = $"EXTREME_SEED={seed}, round {round}";
            statuses.AddRange(await Task.WhenAll(requests.Select(it => Send(client, it, broker, where))));
            Assert.Equal("live\n", await http.Get("/health/live"));
        }

        output.WriteLine($"statuses: {string.Join(' ', statuses.Order().CountBy(static it => it))}");
        Assert.Superset(new HashSet<int> { 200, 400, 422 }, statuses.ToHashSet());
        Assert.DoesNotMatch("Exception|was cut off: (?!the record at|.* no longer has offset)", broker.Log);
        Assert.Equal(0, (await broker.Stop()).ExitCode);
    }

    private async Task<int> Send(
        HttpClient client, HttpRequestMessage request, BrokerProcess broker, string where)
    {
        var (url, since) = (request.RequestUri!.OriginalString, Stopwatch.StartNew());
        where = $"{where}: {request.Method} {url[..Math.Min(url.Length, 200)]}";
        try
        {
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            var status = (int)response.StatusCode;
            var text = status == 200 ? "" : await response.Content.ReadAsStringAsync();
            await response.Content.CopyToAsync(Stream.Null);
            var isBusy = status == 503 && (text.Contains("at a time") || request.Method == HttpMethod.Head);
            Assert.True(status < 500 || isBusy, $"{where} has got {status} {text}\n{broker.Log}");
            Assert.False(text.Contains("This is a bug"), $"{where} has got {text}");
            if (since.Elapsed.TotalSeconds > 5)
            {
                output.WriteLine(
                    $"{where} took {since.Elapsed}: {status} {text[..Math.Min(text.Length, 200)]}");
            }
            return status;
        }
        catch (HttpRequestException) when (url.StartsWith("/api/export?") && url.Length <= UrlLengthRead)
        {
            // An export that has begun can report a too large record or a wrong cursor only in the log.
            Assert.True(await broker.Says("cut off", TimeSpan.FromSeconds(30)), $"{where}\n{broker.Log}");
            return 422;
        }
        catch (HttpRequestException error)
        {
            // The server closes the connection without reading the rest of a URL far above its limit.
            Assert.True(url.Length > UrlLengthRead, $"{where}: {error}\n{broker.Log}");
            return 414;
        }
    }

    private static async Task AssertNamedLimits(NodeHttp http)
    {
        (string Path, string? Body, int Status, int Limit)[] cases =
        [
            ($"/api/group?group={new string('g', 32_768)}", null, 400, 32_767),
            ($"/api/topics?{new string('a', 50_000)}", null, 414, 48 * 1024),
            ("/api/settings?topic=sink&name=retention.ms", new string('1', 32_768), 413, 32_767),
            ("/api/messages?topic=sink", new string('\n', (16 * MiB) + 1), 413, 16 * MiB),
            ("/api/messages?topic=sink", new string(' ', 3 * MiB), 413, 2 * MiB),
            ("/api/run", new string(' ', 3 * MiB), 413, 2 * MiB),
            ("/api/export?topic=large-record", null, 422, 4 * MiB),
            ("/api/messages?topic=large-record", null, 200, 2 * MiB),
            ("/api/messages?topic=large-batch", null, 422, 4 * MiB),
        ];
        foreach (var (path, body, status, limit) in cases)
        {
            var response = await http.Send(path, body, "X-Testbed-Console: 1");
            Assert.Contains($"limit of {limit} bytes", response.Text);
            Assert.Equal(status, response.Status);
        }
        var exported = JsonNode.Parse(await http.Get("/api/export?topic=exported"))!;
        Assert.Equal(new string('\0', 4_000_000), (string?)exported["value"]);
    }

    private static async Task<SortedDictionary<string, string>> CreateTopics(BrokerProcess broker)
    {
        using var http = new NodeHttp(broker.HttpUrl);
        var ids = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var topic in "sink wide packed escaped exported tiny large-record large-batch".Split(' '))
        {
            await http.Post($"/api/topics?name={topic}&partitions={(topic == "wide" ? 60 : 1)}");
            ids[topic] = $"{JsonNode.Parse(await http.Get($"/api/messages?topic={topic}"))!["cursor"]}"
                .Split(',')[0];
        }
        await http.Post("/api/settings?topic=sink&name=segment.bytes", $"{16 * MiB}");
        await http.Post("/api/settings?topic=sink&name=retention.bytes&confirmed=1", "1");
        await http.Post("/api/reset?group=readers", """[{"topic":"wide","partition":0,"offset":0}]""");
        Produce(broker, "wide", 600, new byte[1_000], CompressionType.None);
        Produce(broker, "packed", 150, [.. Enumerable.Repeat((byte)'x', 1_000_000)], CompressionType.Zstd);
        Produce(broker, "escaped", 2, new byte[2_000_000], CompressionType.Gzip);
        Produce(broker, "exported", 1, new byte[4_000_000], CompressionType.None);
        Produce(broker, "tiny", 50_000, [], CompressionType.Lz4);
        Produce(broker, "large-record", 1, new byte[150 * MiB], CompressionType.Zstd);
        Produce(broker, "large-batch", 1, new byte[5 * MiB], CompressionType.None);
        return ids;
    }

    /// <summary>Stores the records of each partition in one batch.</summary>
    private static void Produce(
        BrokerProcess broker, string topic, int count, byte[] value, CompressionType codec)
    {
        using var producer = new ProducerBuilder<int, byte[]>(new ProducerConfig
        {
            BootstrapServers = broker.Bootstrap,
            CompressionType = codec,
            LingerMs = 60_000,
            BatchNumMessages = count,
            BatchSize = 500 * MiB,
            MessageMaxBytes = 500 * MiB,
        }).Build();
        var results = Enumerable.Range(0, count)
            .Select(key => producer.ProduceAsync(topic, new() { Key = key, Value = value })).ToList();
        producer.Flush();
        Assert.Null(results.Find(static it => it.IsFaulted)?.Exception);
    }

    private static int? Variable(string name) => Environment.GetEnvironmentVariable(name) is [_, ..] text
        ? int.Parse(text, CultureInfo.InvariantCulture)
        : null;
}
