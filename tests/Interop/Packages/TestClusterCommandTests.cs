using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop.Packages;

public sealed class TestClusterCommandTests : IDisposable
{
    private readonly HttpClient _http = new();

    [Fact]
    public async Task The_routes_change_the_brokers_and_bring_them_back()
    {
        await using var process = await Start("--brokers", "3", "--topic", "orders:2");

        await Post("brokers/1/kill");
        Assert.NotEqual(1, (int)(await Get("topics/orders/1/leader"))["broker"]!);
        Assert.Contains("Testbed", await _http.GetStringAsync("console"));
        await Post("brokers/2,3/pause");
        Assert.Equal("down paused paused", StatesOf(await Get("")));
        Assert.Contains("too many brokers", $"{(await Get("health"))["error"]}");
        Assert.Contains("Restart them in one call", $"{(await Post("brokers/1/restart"))["error"]}");
        Assert.Equal("down up paused", StatesOf(await Post("brokers/2/resume")));
        Assert.Equal("up up paused", StatesOf(await Post("brokers/1/restart")));
        await Post("faults", """{"api":"Fetch","broker":3,"loseRequest":true}""");

        Assert.Equal("up up up", StatesOf(await Post("heal")));
        Assert.True((bool)(await Get("faults/1"))["ended"]!);
        Assert.Equal("up up down", StatesOf(await Post("brokers/3/stop")));
        await End(process);
    }

    [Fact]
    public async Task A_reset_keeps_only_the_addresses_and_the_first_topics()
    {
        await using var process = await Start("--topic", "orders", "--override", "num.partitions=2");
        var before = await Get("");
        var subjects = $"{before["schemaRegistryUrl"]}/subjects";
        Assert.NotNull((await Post($"{subjects}/a/versions", """{"schema":"\"int\""}"""))["id"]);
        Assert.Null((await Post("topics", """{"name":"more","configs":{"retention.ms":5}}"""))["error"]);

        Assert.Equal($"{before}", $"{await Post("reset")}");

        Assert.Empty((await Get(subjects)).AsArray());
        Assert.Null((await Post("topics", """{"name":"more"}"""))["error"]);
        Assert.Equal(1, (int?)(await Get("topics/orders/1/leader"))["broker"]);
        await End(process);
    }

    [Fact]
    public async Task An_existing_topic_must_have_the_wanted_configs()
    {
        await using var process = await Start();
        const string Topic = """{"name":"t","ifNotExists":true,"configs":{"retention.ms":5}}""";

        Assert.Null((await Post("topics", Topic))["error"]);
        Assert.Null((await Post("topics", Topic))["error"]);
        var refusal = await Post("topics", Topic.Replace('5', '6'));
        Assert.Contains("without retention.ms=6", $"{refusal["error"]}");
        await End(process);
    }

    [Fact]
    public async Task A_broker_that_stops_by_itself_is_healed_and_reported_once()
    {
        await using var process = await Start("--brokers", "3");
        var data = $"{(await Get(""))["dataDirectory"]}";
        Directory.Move(Path.Combine(data, "1"), Path.Combine(data, "gone"));
        await Deadline.Until(() => Get("health"), static it => it["error"] is not null);
        Directory.Move(Path.Combine(data, "gone"), Path.Combine(data, "1"));

        Assert.Contains("Broker 1 stopped by itself", $"{(await Post("heal"))["error"]}");

        Assert.Equal("up up up", StatesOf(await Get("health")));
        Assert.Equal("up up up", StatesOf(await Post("heal")));
        await End(process);
    }

    [Fact]
    public async Task The_registry_lists_its_formats_in_the_order_of_Confluent()
    {
        await using var process = await Start();

        var formats = await Get($"{(await Get(""))["schemaRegistryUrl"]}/schemas/types");

        Assert.Equal(["JSON", "PROTOBUF", "AVRO"], formats.AsArray().GetValues<string>());
        await End(process);
    }

    /// <summary>.ci/slim.sh runs a release where OpenSSL is missing.</summary>
    [Fact]
    public async Task A_cluster_without_TLS_never_loads_OpenSSL()
    {
        await using var process = await Start("--sasl", "SCRAM-SHA-512");

        Assert.NotNull((await Post("schemas", """{"subject":"a-value","schema":"\"int\""}"""))["id"]);
        Assert.Contains("Testbed", await _http.GetStringAsync("console"));

        Assert.DoesNotContain("libssl", await File.ReadAllTextAsync($"/proc/{process.Id}/maps"));
        await End(process);
    }

    [Theory]
    [InlineData("--topic a:b", "NAME:PARTITIONS")]
    [InlineData("--topic a/b", "The topic a/b was not created")]
    [InlineData("--override sasl.enabled.mechanisms=PLAIN", "Use the cluster's option for SASL")]
    [InlineData("--tls --override ssl.client.auth=required", "use testbed start")]
    [InlineData("--sasl GSSAPI", "must be PLAIN or SCRAM-SHA-256")]
    [InlineData("--sync-topic-creation --override auto.create.topics.enable=false", "needs auto.create")]
    [InlineData("--port 1 --port 2", "at most once for each broker")]
    [InlineData("--port TAKEN", "cannot be bound")]
    [InlineData("--registry-port TAKEN", "cannot be bound")]
    [InlineData("--control-port TAKEN", "cannot be bound")]
    public async Task A_failed_start_names_the_reason_and_leaves_no_data(string flags, string reason)
    {
        using var folder = new TemporaryFolder();
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var words = flags.Replace("TAKEN", $"{((IPEndPoint)taken.LocalEndpoint).Port}").Split(' ');
        await using var process = ChildProcess.Start(TestbedProgram.Run(["test-cluster", .. words]) with
        {
            Environment = new Dictionary<string, string> { ["TMPDIR"] = folder.Path },
        });

        Assert.True(await process.Ends(Deadline.Limit));
        Assert.Contains(reason, process.ErrorText);
        Assert.Empty(process.OutputText);
        Assert.Empty(Directory.GetDirectories(folder.Path));
    }

    public void Dispose() => _http.Dispose();

    private static string StatesOf(JsonNode cluster) => cluster["brokers"] is JsonArray brokers
        ? string.Join(' ', brokers.Select(static it => it!["state"]))
        : $"{cluster}";

    private static async Task End(ChildProcess process)
    {
        process.Signal(UnixSignal.Terminate);

        Assert.True(await process.Ends(Deadline.Limit));
        Assert.Equal(0, process.Result().ExitCode);
        Assert.False(Directory.Exists($"{JsonNode.Parse(process.OutputText)!["dataDirectory"]}"));
    }

    private async Task<ChildProcess> Start(params string[] flags)
    {
        var process = ChildProcess.Start(TestbedProgram.Run(["test-cluster", .. flags]));
        Assert.True(await process.Prints(1, Deadline.Limit), process.ErrorText);
        _http.BaseAddress = new Uri($"{JsonNode.Parse(process.OutputText)!["controlUrl"]}");
        return process;
    }

    private Task<JsonNode> Get(string path) => Send(HttpMethod.Get, path, "");

    private Task<JsonNode> Post(string path, string body = "") => Send(HttpMethod.Post, path, body);

    private async Task<JsonNode> Send(HttpMethod method, string path, string body)
    {
        using var request = new HttpRequestMessage(method, path) { Content = new StringContent(body) };
        using var response = await _http.SendAsync(request);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
    }
}
