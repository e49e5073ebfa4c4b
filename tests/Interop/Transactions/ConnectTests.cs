using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Net.Http.Json;
using System.Text;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Kafka Connect and MirrorMaker 2 with exactly-once sources, killed and restarted.</summary>
public sealed class ConnectTests
{
    private const string Topic = "lines";
    private const int RoundCount = 3;
    private const int LinesPerRound = 2_000;

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(180);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>A restarted worker takes over its tasks at once, instead of after five minutes.</summary>
    private static readonly string[] WorkerSettings =
    [
        "exactly.once.source.support=enabled",
        "scheduled.rebalance.max.delay.ms=0",
        "plugin.discovery=service_load",
        "offset.storage.partitions=3",
    ];

    [FactWith(Need.Long | Need.Kcat | Need.JavaTools)]
    public async Task A_distributed_worker_copies_each_line_of_a_file_exactly_once()
    {
        using var folder = new TemporaryFolder();
        await using var cluster =
            await ClusterProcesses.Start(new LoopbackNetwork(), ExactlyOnceRun.Settings);
        var rest = $"http://127.0.0.1:{KafkaPort.Free()}";
        var file = folder.PathOf("lines.txt");
        var worker = await Worker(folder, "connect-distributed",
        [
            .. WorkerSettings,
            $"bootstrap.servers={cluster.Bootstrap}", $"listeners={rest}", "group.id=connect",
            "config.storage.topic=configs", "offset.storage.topic=offsets", "status.storage.topic=statuses",
            "key.converter=org.apache.kafka.connect.storage.StringConverter",
            "value.converter=org.apache.kafka.connect.storage.StringConverter",
        ]);

        await CopyInRounds(cluster, Topic, worker, async (round, lines) =>
        {
            await File.AppendAllLinesAsync(file, lines);
            if (round == 0)
            {
                await CreateFileConnector(rest, file);
            }
        });
    }

    [FactWith(Need.Long | Need.Kcat | Need.JavaTools)]
    public async Task MirrorMaker_copies_each_record_exactly_once()
    {
        using var folder = new TemporaryFolder();
        await using var source = await BrokerProcess.Start();
        await using var target = await ClusterProcesses.Start(new LoopbackNetwork(), ExactlyOnceRun.Settings);
        var worker = await Worker(folder, "mirror-maker",
        [
            .. WorkerSettings.Select(static setting => $"target.{setting}"),
            "clusters=source,target", "source->target.enabled=true", $"source->target.topics={Topic}",
            $"source.bootstrap.servers={source.Bootstrap}", $"target.bootstrap.servers={target.Bootstrap}",
            "source.consumer.isolation.level=read_committed", "replication.factor=3",
            "offset-syncs.topic.replication.factor=1", "emit.heartbeats.enabled=false",
            "refresh.topics.interval.seconds=2",
            "dedicated.mode.enable.internal.rest=true", $"listeners=http://127.0.0.1:{KafkaPort.Free()}",
        ]);

        await CopyInRounds(target, $"source.{Topic}", worker, async (_, lines) =>
        {
            var input = Encoding.ASCII.GetBytes(string.Join('\n', lines));
            var producer = Clients.KcatCommand(source, "-P", "-t", Topic, "-X", "enable.idempotence=true");
            (await ClientProgram.Run(producer, input)).Succeeded(source);
        });
    }

    /// <summary>
    /// In each round, a new worker copies new lines. Then it is killed, and so is a broker.
    /// </summary>
    private static async Task CopyInRounds(
        ClusterProcesses cluster, string output, CommandLine command, Func<int, List<string>, Task> write)
    {
        var topic = new ReplicatedTopic(cluster, output, partitionCount: 1);
        await topic.Create();
        await using var reader = new CommittedReader(cluster, output);
        var expected = new List<string>();
        for (var round = 0; round < RoundCount; round++)
        {
            await using (var worker = ChildProcess.Start(command))
            {
                var lines =
                    Enumerable.Range(expected.Count, LinesPerRound).Select(static n => $"{n}").ToList();
                await write(round, lines);
                expected.AddRange(lines.Select(static line => $" {line}"));    // the records have no key
                Assert.True(
                    await reader.Reads(expected.Count),
                    $"{reader.Lines.Count} of {expected.Count} records are copied: {worker.ErrorText}");
            }
            await cluster.Nodes[round].Kill();
            await cluster.Nodes[round].Restart();
            await topic.IsInSync();
        }
        Assert.Empty(await reader.Differences(expected));
        // Only a transaction writes markers, which take offsets.
        var last = await ClientProgram.Run(cluster.KcatCommand("-Q", "-t", $"{output}:0:-1"));
        Assert.True(
            long.Parse(last.Succeeded().Text.Split(' ')[^1]) >= expected.Count + RoundCount, last.Text);
    }

    private static async Task<CommandLine> Worker(TemporaryFolder folder, string tool, string[] settings)
    {
        var file = folder.PathOf("worker.properties");
        await File.WriteAllLinesAsync(file, settings);
        return JavaTool.Command(tool, file);
    }

    /// <summary>Repeats the request until the worker has started and accepts it.</summary>
    private static async Task CreateFileConnector(string rest, string file)
    {
        var settings = new Dictionary<string, string>
        {
            ["connector.class"] = "org.apache.kafka.connect.file.FileStreamSourceConnector",
            ["exactly.once.support"] = "required",
            ["file"] = file,
            ["topic"] = Topic,
            // After a full batch, the connector holds back the lines that it has read until the file grows.
            ["batch.size"] = $"{LinesPerRound + 1}",
        };
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = StartLimit };
        var problem = "";
        for (var since = Stopwatch.StartNew(); since.Elapsed < StartLimit; await Task.Delay(RetryPause))
        {
            try
            {
                using var response = await http.PutAsJsonAsync($"{rest}/connectors/file/config", settings);
                if (response.IsSuccessStatusCode)
                {
                    return;
                }
                problem = await response.Content.ReadAsStringAsync();
            }
            catch (HttpRequestException failure)
            {
                problem = failure.Message;
            }
        }
        Assert.Fail($"the worker does not accept the connector: {problem}");
    }
}
