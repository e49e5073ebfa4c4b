using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>Kafka's own share consumers, while a broker is killed every ten seconds.</summary>
public sealed class ShareFaultTests(ITestOutputHelper output)
{
    private const string Topic = "jobs";
    private const string FromEarliest =
        $"configs --alter --group {Topic} --add-config share.auto.offset.reset=earliest";

    private const int WorkerCount = 5;
    private const int KillCount = 3 * ClusterProcesses.NodeCount;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    [FactWith(Need.Long | Need.Kcat | Need.JavaTools)]
    public async Task Five_share_consumers_on_two_partitions_process_every_record()
    {
        await using var cluster = await StartCluster();
        var topic = new ReplicatedTopic(cluster, Topic, 2);
        await topic.Create();
        await Run(cluster, FromEarliest);
        await using var records = new SteadyRecords(cluster, Topic, perSecond: 500);
        await using var workers = StartWorkers(cluster);
        Assert.True(await workers.Prints(1, Limit), workers.ErrorText);

        await KillInTurn(cluster, topic);
        await records.Finish();

        var lines = Processed(workers);
        var written = Enumerable.Range(0, records.WrittenCount).Select(static it => $"{it}");
        while (written.Except(lines.Select(static it => it[1])).Count() is > 0 and var missing)
        {
            Assert.True(
                await workers.Prints(lines.Length + missing, Limit),
                $"{missing} records are missing: {workers.ErrorText}{cluster.Log}");
            lines = Processed(workers);
        }
        var counts = lines.CountBy(static it => it[0]).Select(static it => it.Value).ToList();
        output.WriteLine(
            $"{KillCount} kills, {records.WrittenCount} records, {lines.Length} deliveries: "
                + string.Join(' ', counts));
        Assert.Equal(WorkerCount, counts.Count);
    }

    [FactWith(Need.Long | Need.Kcat | Need.JavaTools)]
    public async Task Every_rejected_record_reaches_the_dead_letter_topic()
    {
        await using var cluster = await StartCluster();
        var topic = new ReplicatedTopic(cluster, Topic, 3);
        await topic.Create();
        await new ReplicatedTopic(cluster, "dlq.jobs", 2).Create("errors.deadletterqueue.group.enable=true");
        await Run(cluster, "features upgrade --feature share.version=2");
        await Run(cluster, $"{FromEarliest},share.delivery.count.limit=10,"
            + "errors.deadletterqueue.topic.name=dlq.jobs,errors.deadletterqueue.copy.record.enable=true");
        await using var records = new SteadyRecords(cluster, Topic, perSecond: 500);
        await using var workers = StartWorkers(cluster, "reject");
        await using var reader = ChildProcess.Start(
            cluster.KcatCommand("-E", "-C", "-t", "dlq.jobs", "-o", "beginning", "-u", "-q", "-f", "%s\\n"));
        Assert.True(await reader.Prints(1, Limit), workers.ErrorText + cluster.Log);

        await KillInTurn(cluster, topic);
        await records.Finish();

        var letters = Letters();
        var rejected = Enumerable.Range(0, records.WrittenCount / 2).Select(static it => $"{(2 * it) + 1}");
        while (rejected.Except(letters).Count() is > 0 and var missing)
        {
            Assert.True(
                await reader.Prints(letters.Length + missing, Limit),
                $"{missing} dead letters are missing: {workers.ErrorText}{cluster.Log}");
            letters = Letters();
        }
        output.WriteLine($"{KillCount} kills, {rejected.Count()} rejected, {letters.Length} dead letters");
        Assert.Empty(letters.Except(rejected));

        string[] Letters() => reader.OutputText.Split('\n')[..^1];
    }

    private static Task<ClusterProcesses> StartCluster() => ClusterProcesses.Start(
        new LoopbackNetwork(),
        [.. ExactlyOnceRun.Settings, "share.coordinator.state.topic.num.partitions=3"]);

    private static async Task Run(ClusterProcesses cluster, string line) =>
        (await ClientProgram.Run(cluster.TestbedCommand(line.Split(' ')))).Succeeded();

    private static ChildProcess StartWorkers(ClusterProcesses cluster, params string[] more) =>
        ChildProcess.Start(JavaTool.Command(
            "class",
            [
                Path.Combine(Clients.TestFolder, "java", "ShareWorkers.java"),
                cluster.Bootstrap, Topic, $"{WorkerCount}", .. more,
            ]));

    private static async Task KillInTurn(ClusterProcesses cluster, ReplicatedTopic topic)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(10));
        for (var kill = 0; kill < KillCount && await pace.WaitForNextTickAsync(); kill++)
        {
            var node = cluster.Nodes[kill % ClusterProcesses.NodeCount];
            await node.Kill();
            await node.Restart();
            await topic.IsInSync();
        }
    }

    private static string[][] Processed(ChildProcess workers) =>
        [.. workers.OutputText.Split('\n').SkipLast(1).Select(static line => line.Split(' '))];
}
