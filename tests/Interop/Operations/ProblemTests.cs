using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Provokes problems. Each must show in the metrics, in the console and in the log.</summary>
public sealed class ProblemTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [TheoryWith(Need.Mount)]
    [InlineData(false)]
    [LongData(true)]
    public async Task A_full_or_lost_disk_shows(bool isLost)
    {
        using var folder = new TemporaryFolder();
        var small = Directory.CreateDirectory(folder.PathOf("small")).FullName;
        using var disk = SmallFileSystem.Over(small, 8 << 10);
        await using var broker = await BrokerProcess.Start($"log.dirs={folder.PathOf("large")},{small}");
        using var http = new NodeHttp(broker.HttpUrl);
        // An empty file system on top hides the files, as an unmount would.
        using var cover = isLost ? SmallFileSystem.Over(small, 8 << 10) : null;
        if (!isLost)
        {
            await File.WriteAllBytesAsync(Path.Combine(small, "first"), new byte[5 << 20]);
            await Shows(broker, path => http.Get(path), "disk-almost-full", "is almost full");
            await File.WriteAllBytesAsync(Path.Combine(small, "second"), new byte[1_500 << 10]);
            await Shows(broker, path => http.Get(path), "disk-full", "enlarge the disk");
            Assert.Equal(200, (await http.Send("/health/ready", null)).Status);
            return;
        }
        Assert.True(await broker.Says("offline with all its partitions: its files are gone", Limit));

        await http.Post("/api/topics?name=t&partitions=2");
        await using var producer = ChildProcess.Start(TestbedProgram.Run(
            "perf", "produce", "--topic", "t", "--num-records", "5000", "--record-size", "1000",
            "--bootstrap-server", broker.Bootstrap));

        await Shows(broker, path => http.Get(path), "directory-offline", "Repair or mount the disk");
        Assert.Contains("\"problem\":\"offline\"", await http.Get("/api/disks"));
        Assert.Equal(
            (503, $"not ready: its log directory {small} is offline\n"),
            await http.Send("/health/ready", null));
        Assert.True(Directory.GetFileSystemEntries(small) is [], "a lost disk was written");
    }

    [Fact]
    public async Task A_node_warns_that_the_stored_minimum_of_replicas_replaces_its_own()
    {
        await using var broker = await BrokerProcess.Start("min.insync.replicas=2");

        (await ClientProgram.Run(TestbedProgram.Run(
            "configs", "--alter", "--entity-type", "brokers", "--entity-default",
            "--add-config", "min.insync.replicas=1", "--bootstrap-server", broker.Bootstrap))).Succeeded();

        Assert.True(await broker.Says("replicas=2 has no effect, because the cluster has stored 1", Limit));
    }

    [Fact]
    public async Task The_list_of_groups_says_when_a_coordinator_is_down()
    {
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork());
        using var http = new NodeHttp(cluster.Node(1).HttpUrl);
        (await Run("topics", "--create", "--topic=__consumer_offsets", "--replica-assignment=3")).Succeeded();
        Assert.Contains("\"warning\":null", await http.Get("/api/groups"));

        await cluster.Node(3).Stop();
        for (var tries = 0; !(await Run("health")).Text.Contains("broker 3 at"); tries++)
        {
            Assert.True(tries < 100, "the stopped broker is not reported");
        }

        Assert.Contains("are left out", await http.Get("/api/groups"));
        Assert.Contains("are left out", (await Run("groups", "--list")).Succeeded().Errors);

        Task<ClientRun> Run(params string[] arguments) => ClientProgram.Run(
            TestbedProgram.Run([.. arguments, "--bootstrap-server", cluster.Node(1).Bootstrap]));
    }

    [Fact]
    public async Task A_live_tail_follows_a_recreated_topic_and_names_a_partition_without_a_leader()
    {
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork());
        using var http = new NodeHttp(cluster.Node(1).HttpUrl);
        const string Tail = "/api/messages?topic=t&from=tail";
        await Fill(records: 5);
        var old = After(await http.Get(Tail));
        await Run("topics", "--delete", "--topic=t");
        await Fill(records: 2);

        var read = await Deadline.Until(() => http.Send(old, null), static it => it.Status == 200);
        Assert.Contains("\"scanned\":2,", read.Text);

        await cluster.Node(3).Stop();
        await Deadline.Until(
            () => http.Send(After(read.Text), null), static it => it.Text.Contains("\"unavailable\":[0]"));
        Assert.Contains("partition 0 has no leader", (await http.Send("/api/exportable?topic=t", null)).Text);
        Assert.Equal(400, (await http.Send($"{Tail}&cursor=nonsense", null)).Status);

        static string After(string slice) =>
            $"{Tail}&cursor={JsonElement.Parse(slice).GetProperty("cursor").GetString()}";

        async Task Fill(int records)
        {
            await Run("topics", "--create", "--topic=t", "--replica-assignment=3");
            await Run("perf", "produce", "--topic=t", $"--num-records={records}", "--record-size=1");
        }

        async Task Run(params string[] words) =>
            (await ClientProgram.Run(cluster.TestbedCommand(words))).Succeeded();
    }

    [Fact]
    public async Task A_node_that_loses_its_only_disk_shows_that_before_it_exits_and_after_it_returns()
    {
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork());
        var node = cluster.Node(3);
        (await Run("topics", "--create", "--topic", "t", "--replica-assignment", "3")).Succeeded();
        (await Run("perf", "produce", "--topic", "t", "--num-records=1", "--record-size=1")).Succeeded();
        using (var http = new NodeHttp(node.HttpUrl))
        {
            await http.Get("/metrics");
            Directory.Delete(node.Directory, recursive: true);
            Assert.True(await node.Says("shows the cause for 30 s", Limit), node.Log);

            await Shows(node, path => http.Get(path), "directory-offline", "is offline");
            Assert.Equal(503, (await http.Send("/health/live", null)).Status);
            Assert.Equal(1, (await node.Stop()).ExitCode);
        }

        await node.Restart();

        using var again = new NodeHttp(node.HttpUrl);
        await Deadline.Until(() => again.Get("/api/node"), static it => it.Contains("replica-offline"));
        var ready = await again.Send("/health/ready", null);
        Assert.Equal((503, "not ready: its replica t-0 is offline\n"), ready);
        await Deadline.Until(() => Run("health"), static it => it.Text.Contains("without a leader: t-0"));

        Task<ClientRun> Run(params string[] words) => ClientProgram.Run(cluster.TestbedCommand(words));
    }

    [TheoryWith(Need.Long | Need.SeparateNetworks)]
    [InlineData(3)]
    public async Task A_cut_network_shows_on_both_sides(int cut)
    {
        await using var network = await SeparateNetworks.Create();
        await using var cluster = await ClusterProcesses.Start(network, "broker.session.timeout.ms=4000");

        await network.CutOff(cut);

        await Shows(cluster.Node(cut), path => Get(cut, path), "no-controller", "Check its network");
        await Shows(cluster.Node(1), path => Get(1, path), "broker-down", "check its network");
        await network.Heal(cut);
        Assert.True(await cluster.Node(cut).Says("no longer true: the node reaches no", Limit));

        async Task<string> Get(int node, string path) => (await ClientProgram.Run(network.At(
            node, CommandLine.Of("curl", "--noproxy", "*", cluster.Node(node).HttpUrl + path)))).Text;
    }

    [FactWith(Need.Long)]
    public async Task A_slow_follower_shows()
    {
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork());
        using var http = new NodeHttp(cluster.Node(1).HttpUrl);
        await Run("topics", "--create", "--topic", "t", "--replica-assignment", "1:2");
        await http.Post("/api/settings?topic=t&name=leader.replication.throttled.replicas", "*");
        await http.Post("/api/settings?broker=1&name=leader.replication.throttled.rate", "1000");
        await cluster.Node(2).Stop();
        await Run("perf", "produce", "--topic", "t", "--num-records", "20000", "--record-size", "1000");

        await cluster.Node(2).Restart();

        await Shows(cluster.Node(1), path => http.Get(path), "follower-behind", "replication throttles");
        Assert.Matches("\"isInSync\":false,\"lag\":[1-9]", await http.Get("/api/partitions?topic=t"));
        Assert.Matches("\ntestbed_follower_lag_max [1-9]", await http.Get("/metrics"));
        using var follower = new NodeHttp(cluster.Node(2).HttpUrl);
        Assert.Equal(
            (503, "not ready: its replica t-0 is catching up\n"), await follower.Send("/health/ready", null));
        await http.Post("/api/settings?topic=t&name=leader.replication.throttled.replicas", "9:9");
        await Deadline.Until(() => follower.Send("/health/ready", null), static it => it.Status == 200);

        async Task Run(params string[] arguments) =>
            (await ClientProgram.Run(cluster.TestbedCommand(arguments))).Succeeded();
    }

    [FactWith(Need.Long)]
    public async Task A_lack_of_descriptors_shows()
    {
        await using var broker =
            await BrokerProcess.StartAt(static command => FewDescriptorsTests.Limited(command, 600));
        using var http = new NodeHttp(broker.HttpUrl);
        await http.Get("/metrics");
        var crowd = Enumerable.Range(0, 600).Select(_ => new TcpClient(broker.Host, broker.Port)).ToList();

        await Shows(broker, path => http.Get(path), "no-descriptors", "LimitNOFILE");

        crowd.ForEach(static one => one.Dispose());
        await Deadline.Until(() => http.Send("/api/topics", null), static it => it == (200, "[]"));
    }

    [FactWith(Need.DescriptorLimit)]
    public async Task The_first_request_during_a_lack_of_descriptors_gets_the_fix()
    {
        await using var broker =
            await BrokerProcess.StartAt(static command => FewDescriptorsTests.Limited(command, 600));
        using var http = new NodeHttp(broker.HttpUrl);
        var crowd = Enumerable.Range(0, 600).Select(_ => new TcpClient(broker.Host, broker.Port)).ToList();
        await Deadline.Until(() => Task.FromResult(broker.Log), static it => it.Contains("LimitNOFILE"));

        var (status, text) = await http.Send("/", null);

        Assert.Equal(503, status);
        Assert.Contains("LimitNOFILE", text);
        Assert.StartsWith("HTTP/1.0 503", await AskSlowly(new Uri($"{broker.HttpUrl}")));
        crowd.ForEach(static one => one.Dispose());
        await Deadline.Until(() => http.Send("/health/ready", null), static it => it.Status == 200);
    }

    [FactWith(Need.DescriptorLimit)]
    public async Task A_lack_of_descriptors_shows_after_the_limit_of_a_running_node_was_lowered()
    {
        await using var broker = await BrokerProcess.Start();
        using var http = new NodeHttp(broker.HttpUrl);
        await http.Get("/metrics");
        var lower = CommandLine.Of("prlimit", $"--pid={broker.ProcessId}", "--nofile=600");
        (await ClientProgram.Run(lower)).Succeeded();
        var crowd = Enumerable.Range(0, 600).Select(_ => new TcpClient(broker.Host, broker.Port)).ToList();

        await Shows(broker, path => http.Get(path), "no-descriptors", "LimitNOFILE");

        crowd.ForEach(static one => one.Dispose());
        Assert.Equal(0, (await broker.Stop()).ExitCode);
    }

    [FactWith(Need.Long)]
    public async Task A_node_whose_logs_take_all_descriptors_still_serves_a_browser()
    {
        // A node refuses more partitions than its limit allows, so the limit falls after their creation.
        var limit = 4_096;
        await using var broker = await BrokerProcess.StartAt(it => FewDescriptorsTests.Limited(it, limit));
        await Topics.Create(broker, "t", 600);
        await broker.Stop();
        limit = 600;
        await broker.Restart();
        using var http = new NodeHttp(broker.HttpUrl);
        await http.Get("/metrics");
        await using var producer = ChildProcess.Start(
            TestbedProgram.Run("produce", "--json", "--topic", "t", "--bootstrap-server", broker.Bootstrap));
        await producer.Input.WriteAsync(Encoding.ASCII.GetBytes(
            string.Concat(Enumerable.Range(0, 600).Select(static index => $"{{\"partition\":{index}}}\n"))));
        producer.Input.Close();

        await Shows(broker, path => http.Get(path), "no-descriptors", "LimitNOFILE");

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => http.Get("/vendor.js")));
        Assert.Equal(0, (await broker.Stop()).ExitCode);
    }

    [FactWith(Need.Long | Need.FakeTime)]
    public async Task A_jump_of_the_clock_shows()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("clock"), "+0");
        var variables = new Dictionary<string, string>
        {
            ["LD_PRELOAD"] = Clients.FakeTimeLibrary,
            ["FAKETIME_TIMESTAMP_FILE"] = folder.PathOf("clock"),
            ["FAKETIME_CACHE_DURATION"] = "1",
            ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
        };
        await using var broker = await BrokerProcess.StartAt(it => it with { Environment = variables });
        using var http = new NodeHttp(broker.HttpUrl);

        await File.WriteAllTextAsync(folder.PathOf("clock"), "+1h");

        await Shows(broker, path => http.Get(path), "clock-jump", "forward by 3600 s");
    }

    /// <summary>Sends a request a second after connecting, and returns the status line.</summary>
    private static async Task<string?> AskSlowly(Uri url)
    {
        using var client = new TcpClient(url.Host, url.Port);
        using var reader = new StreamReader(client.GetStream());
        await Task.Delay(TimeSpan.FromSeconds(1));
        await client.GetStream().WriteAsync("GET / HTTP/1.0\r\n\r\n"u8.ToArray());
        return await reader.ReadLineAsync().WaitAsync(Limit);
    }

    private static async Task Shows(
        BrokerProcess node, Func<string, Task<string>> get, string kind, string words)
    {
        await Deadline.Until(() => get("/metrics"), it => it.Contains($"problem{{kind=\"{kind}\"}} 1"));
        Assert.Matches($"\"kind\":\"{kind}\"[^}}]*{words}", await get("/api/node"));
        Assert.True(await node.Says(words, Limit), node.Log);
    }
}
