using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Node.Settings;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Tests that the console says what a result lacks, and how it meets quotas and denials.</summary>
public sealed class ConsoleRecordTests(BrokerFixture fixture) : IClassFixture<BrokerFixture>
{
    [Theory]
    [InlineData(1, 100, 200_000, true)]
    [InlineData(12, 1_200, 10_000, false)]
    public async Task Newest_begins_with_the_last_record_and_has_no_gap(
        int partitions, int count, int size, bool isCut)
    {
        using var http = new NodeHttp(fixture.Broker.HttpUrl);
        var (text, at) = (new string('x', size), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        await http.Post($"/api/topics?name=n{count}&partitions={partitions}");
        var lines = Enumerable.Range(0, count).Select(i =>
            $$"""{"key":"{{i}}","value":"{{text}}","partition":{{i % partitions}},"timestamp":{{at + i}}}""");
        await http.Post($"/api/messages?topic=n{count}&partitions=keep", string.Join('\n', lines));

        var page = await Page(http, $"n{count}&from=newest");

        var keys = Fields(page, "key");
        Assert.Equal(Enumerable.Range(1, isCut ? 41 : 100).Select(i => $"{count - i}"), keys);
        Assert.Equal((isCut, 0), ((bool)page["result"]!["isCut"]!, (int)page["left"]!));
    }

    [Fact]
    public async Task Aborted_records_are_hidden_and_an_open_transaction_is_named()
    {
        using var http = new NodeHttp(fixture.Broker.HttpUrl);
        await http.Post("/api/topics?name=paid&partitions=1");
        using var producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = fixture.Broker.Bootstrap, TransactionalId = "a" })
                .Build();
        producer.InitTransactions(TimeSpan.FromMinutes(1));
        (string, Action?)[] steps =
            [("aborted", producer.AbortTransaction), ("committed", producer.CommitTransaction),
             ("open", null)];
        foreach (var (value, end) in steps)
        {
            producer.BeginTransaction();
            await producer.ProduceAsync("paid", new() { Value = value });
            end?.Invoke();
        }

        var page = await Page(http, "paid&from=newest");

        Assert.Equal(["committed"], Fields(page, "value"));
        Assert.Equal("[0]", page["uncommitted"]!.ToJsonString());
    }

    [Fact]
    public async Task A_search_decodes_each_record_once_among_keys_that_look_like_schema_ids()
    {
        using var http = new NodeHttp(fixture.Broker.HttpUrl);
        using var registry = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await http.Post("/api/topics?name=coded&partitions=1");
        var values = new List<string>();
        foreach (var (type, json) in new[] { ("int", "4711"), ("long", "9007199254740993") })
        {
            using var registered = await registry.PostAsJsonAsync(
                $"{fixture.Broker.HttpUrl}/subjects/{type}/versions", new { schema = $"\"{type}\"" });
            values.Add($"{JsonNode.Parse(await http.Post($"/api/encode?subject={type}", json))!["base64"]}");
        }
        await http.Post("/api/messages?topic=coded", string.Join('\n', Enumerable.Range(0, 150).Select(i =>
            $$"""{"key":"\u0000{{i:D4}}","valueBase64":"{{values[i < 147 ? 0 : 1]}}"}""")));

        var page = await Page(http, "coded&key=0&value=740993");

        Assert.Equal(["147", "148", "149"], Fields(page, "offset"));
        Assert.Equal(150, (int)page["scanned"]!);
        Assert.Equal("9007199254740993", $"{page["result"]!["records"]![0]!["decoded"]!["value"]!["json"]}");
        var exported = (await http.Get("/api/export?topic=coded&value=740993")).Trim().Split('\n');
        Assert.Equal(
            Enumerable.Repeat(values[1], 3), exported.Select(it => $"{JsonNode.Parse(it)!["valueBase64"]}"));
        Assert.Contains("its own state", await Refusal(http, "delete-topic?topic=_schemas"));
    }

    [Fact]
    public async Task Only_the_chosen_records_are_deleted()
    {
        using var http = new NodeHttp(fixture.Broker.HttpUrl);
        await http.Post("/api/topics?name=old&partitions=2");
        await http.Post("/api/messages?topic=old&partitions=keep", string.Join(
            '\n', Enumerable.Range(0, 4).Select(i => $$"""{"value":"{{i}}","partition":{{i / 2}}}""")));

        Assert.Contains("give a partition", await Refusal(http, "delete-records?topic=old&below=1"));
        Assert.Contains("is above", await Refusal(http, "delete-records?topic=old&partition=1&below=3"));
        await http.Post("/api/delete-records?topic=old&partition=1&below=1");

        Assert.Equal(["0", "1", "3"], Fields(await Page(http, "old"), "value").Order());
        Assert.Contains("""{"name":"old","end":4,"records":3,""", await http.Get("/api/sizes"));
        await http.Post("/api/delete-records?topic=old");
        Assert.Empty(Fields(await Page(http, "old"), "value"));
    }

    [Fact]
    public async Task Idle_connections_make_room_for_a_health_check()
    {
        using var http = new NodeHttp(fixture.Broker.HttpUrl);
        var url = new Uri(fixture.Broker.HttpUrl);
        var idle = Enumerable.Range(0, 300).Select(_ => new TcpClient(url.Host, url.Port)).ToList();

        Assert.True(await fixture.Broker.Says("limit of 256 connections", TimeSpan.FromMinutes(1)));
        Assert.Equal("live\n", await http.Get("/health/live"));
        idle.ForEach(static it => it.Dispose());
    }

    [LongFact]
    public async Task Quotas_delay_the_work_without_failing_it_and_a_denial_has_status_403()
    {
        await using var broker = await BrokerProcess.Start(
            $"authorizer.class.name={SecuritySettings.StandardAuthorizer}", "quota.window.num=2",
            "allow.everyone.if.no.acl.found=true");
        using var http = new NodeHttp(broker.HttpUrl);
        await http.Post("/api/topics?name=t&partitions=1");
        await Run("configs --alter --user ANONYMOUS --add-config "
            + "producer_byte_rate=100000,consumer_byte_rate=100000");

        // Each record is a debt of two seconds. The producer stamps the second record after its wait.
        var line = $$"""{"value":"{{new string('x', 300_000)}}"}""";
        await http.Post("/api/messages?topic=t", line);
        await http.Post("/api/messages?topic=t", line);
        var times = (await http.Get("/api/export?topic=t")).Trim().Split('\n')
            .Select(static it => (long)JsonNode.Parse(it)!["timestamp"]!).ToList();
        Assert.InRange(times[1] - times[0], 1_900, long.MaxValue);

        await Run("configs --alter --user ANONYMOUS --add-config consumer_byte_rate=100");
        var slowed = await Page(http, "t");
        Assert.Equal((1, true), ((int)slowed["left"]!, (long)slowed["throttleMs"]! > 0));

        await Run("acls --add --allow-principal User:ANONYMOUS --operation Describe --topic t");
        foreach (var page in new[] { "settings", "exportable", "export", "messages" })
        {
            Assert.Equal((page, 403), (page, (await http.Send($"/api/{page}?topic=t", null)).Status));
        }
        Assert.Equal(403, (await http.Send("/api/messages?topic=t", line, "X-Testbed-Console: 1")).Status);

        async Task Run(string command) => (await ClientProgram.Run(
            TestbedProgram.Run([.. command.Split(' '), "--bootstrap-server", broker.Bootstrap])))
                .Succeeded(broker);
    }

    private static async Task<string> Refusal(NodeHttp http, string path) =>
        (await http.Send($"/api/{path}", "", "X-Testbed-Console: 1")).Text;

    private static async Task<JsonNode> Page(NodeHttp http, string query) =>
        JsonNode.Parse(await http.Get($"/api/messages?topic={query}"))!;

    private static IEnumerable<string> Fields(JsonNode page, string name) =>
        page["result"]!["records"]!.AsArray().Select(it => $"{it![name]}");
}
