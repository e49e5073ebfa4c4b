using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Tiered storage on three real nodes and a real S3 server.</summary>
public sealed partial class S3ClusterTests(S3Server store, ITestOutputHelper output) : IClassFixture<S3Server>
{
    private const string Topic = "orders";
    private const int PartitionCount = 2;
    private const long LocalBytes = 2 * 1024 * 1024;

    private string[] StoreSettings => [.. store.SettingsOf("test").Select(it => $"{it.Key}={it.Value}")];

    private string[] NodeSettings =>
    [
        .. StoreSettings, "remote.log.manager.task.interval.ms=300", "log.retention.check.interval.ms=500",
        "log.initial.task.delay.ms=0", "log.segment.delete.delay.ms=0",
    ];

    [FactWith(Need.Long | Need.S3 | Need.Kcat)]
    public async Task Records_outlive_kills_of_nodes_and_of_the_store_and_reach_a_new_broker_and_cluster()
    {
        await using var cluster = await ClusterProcesses.Start(new StoreNetwork(), NodeSettings);
        var topic = new ReplicatedTopic(cluster, Topic, PartitionCount);
        await topic.Create(
            "remote.storage.enable=true", "segment.bytes=1048576", $"local.retention.bytes={LocalBytes}",
            "min.insync.replicas=2");
        using var load = new TransactionLoad(cluster.Bootstrap, Topic, PartitionCount);

        await WriteDuringKills(cluster, topic, load);

        await Deadline.Until(() => Sizes(cluster), static all => all.All(it => it.Local < 2 * LocalBytes));
        output.WriteLine(string.Join('\n', await Sizes(cluster)));
        var records = await Read(cluster.Bootstrap, PartitionCount * load.Committed.Count);
        foreach (var partition in Enumerable.Range(0, PartitionCount))
        {
            var values = records.Where(it => it.Partition == partition).Select(static it => it.Value);
            Assert.Equal(load.Committed, values);
        }
        await CheckAddedBroker(cluster, topic);
        await CheckRestore(records);
    }

    [GeneratedRegex(@"replicationbytesout_total (?<bytes>\d+)", RegexOptions.NonBacktracking)]
    private static partial Regex ReplicatedBytes { get; }

    private static async Task<string> Run(ClusterProcesses cluster, params string[] arguments) =>
        (await ClientProgram.Run(cluster.TestbedCommand(arguments))).Text;

    private static async Task<List<(int Broker, long Local, long? Remote)>> Sizes(ClusterProcesses cluster) =>
    [
        .. from broker in JsonElement.Parse(await Run(cluster, "log-dirs", "--json", "--topic-list", Topic))
               .GetProperty("brokers").EnumerateArray()
           from it in broker.GetProperty("logDirs")[0].GetProperty("partitions").EnumerateArray()
           select (
               broker.GetProperty("broker").GetInt32(),
               it.GetProperty("size").GetInt64(),
               it.TryGetProperty("remoteSize", out var remote) ? remote.GetInt64() : (long?)null),
    ];

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Reads committed records with Kafka's Java consumer, or with kcat if it is missing.</summary>
    private async Task<List<(int Partition, long Offset, string Value)>> Read(string brokers, int count)
    {
        var command = Needs.Absence(Need.JavaTools) is null
            ? Clients.JavaCommand(
                "console-consumer", brokers, "--topic", Topic, "--from-beginning", "--max-messages",
                $"{count}", "--isolation-level", "read_committed", "--formatter-property",
                "print.partition=true", "--formatter-property", "print.offset=true")
            : Clients.KcatCommand(
                brokers, "-C", "-t", Topic, "-o", "beginning", "-e", "-q", "-f", "P:%p\\tO:%o\\t%s\\n");
        output.WriteLine($"{count} records with {command.Program}");
        var lines = (await ClientProgram.Run(command)).Succeeded().Lines;
        return
        [
            .. from line in lines
               let parts = line.Split('\t').Select(static it => it.Split(':')[^1]).ToList()
               select ((int)Number(parts[0]), Number(parts[1]), parts[2]),
        ];
    }

    /// <summary>Each partition gets more than ten times its local retention.</summary>
    private async Task WriteDuringKills(ClusterProcesses cluster, ReplicatedTopic topic, TransactionLoad load)
    {
        await load.Write(3 * LocalBytes);
        var leader = cluster.Node(await topic.LeaderOf(0, witness: 1));
        await Task.WhenAll(load.Write(2 * LocalBytes), leader.Kill());
        await Task.WhenAll(load.Write(LocalBytes), leader.Restart());
        await topic.IsInSync();

        await Task.WhenAll(load.Write(2 * LocalBytes), store.Kill());
        await Deadline.Until(() => Run(cluster, "health", "--json"), it => it.Contains("store-failing"));
        leader = cluster.Node(await topic.LeaderOf(1, witness: 1));
        await Task.WhenAll(load.Write(LocalBytes), leader.Kill());
        await Task.WhenAll(load.Write(LocalBytes), leader.Restart(), store.Start());
        await topic.IsInSync();
    }

    private async Task CheckAddedBroker(ClusterProcesses cluster, ReplicatedTopic topic)
    {
        await using var added = await cluster.AddBroker(NodeSettings);
        using var folder = new TemporaryFolder();
        var leader = await topic.LeaderOf(0, witness: 1);
        using var http = new NodeHttp(cluster.Node(leader).HttpUrl);
        var replicas = string.Join(',', new[] { leader, 1, 2, 3, 4 }.Distinct());
        await File.WriteAllTextAsync(
            folder.PathOf("plan.json"),
            $$"""{"partitions":[{"topic":"{{Topic}}","partition":0,"replicas":[{{replicas}}]}]}""");
        await http.Get("/metrics");    // starts the counters

        (await ClientProgram.Run(cluster.TestbedCommand(
            "reassign-partitions", "--execute", "--wait", "--reassignment-json-file",
            folder.PathOf("plan.json")))).Succeeded(added);

        var metrics = await http.Get("/metrics");
        var copiedBytes = Number(ReplicatedBytes.Match(metrics).Groups["bytes"].Value);
        output.WriteLine($"the added broker has copied {copiedBytes} bytes");
        Assert.InRange(copiedBytes, LocalBytes, 2 * LocalBytes);
        Assert.Matches("""testbed_remote_size_bytes\{topic="orders",partition="0"\} \d{8}\n""", metrics);
        Assert.Contains("testbed_store_errors_total{operation=", metrics);
    }

    private async Task CheckRestore(List<(int Partition, long Offset, string Value)> records)
    {
        await using var empty = await BrokerProcess.Start();
        using var folder = new TemporaryFolder();
        await File.WriteAllLinesAsync(folder.PathOf("store.properties"), StoreSettings);
        var command = TestbedProgram.Run(
            "restore", "--store-config", folder.PathOf("store.properties"), "--topic", Topic, "--json",
            "--bootstrap-server", empty.Bootstrap);

        var run = await ClientProgram.Run(command with { Environment = S3Server.Variables });

        output.WriteLine(run.Succeeded(empty).Text);
        var ends = JsonElement.Parse(run.Text).GetProperty("partitions").EnumerateArray()
            .Select(static it => it.GetProperty("end").GetInt64()).ToList();
        var uploaded = records.Where(it => it.Offset < ends[it.Partition]).Order().ToList();
        Assert.InRange(uploaded.Count, records.Count * 9 / 10, records.Count);
        Assert.Equal(uploaded, (await Read(empty.Bootstrap, uploaded.Count)).Order());
    }
}
