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
    private const int WorkerCount = 5;
    private const int KillCount = 3 * ClusterProcesses.NodeCount;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    [FactWith(Need.Long | Need.Kcat | Need.JavaTools)]
    public async Task Five_share_consumers_on_two_partitions_process_every_record()
    {
        await using var cluster = await ClusterProcesses.Start(
            new LoopbackNetwork(),
            [.. ExactlyOnceRun.Settings, "share.coordinator.state.topic.num.partitions=3"]);
        var topic = new ReplicatedTopic(cluster, Topic, 2);
        await topic.Create();
        (await ClientProgram.Run(cluster.TestbedCommand(
            "configs", "--alter", "--entity-type", "groups", "--entity-name", Topic,
            "--add-config", "share.auto.offset.reset=earliest"))).Succeeded();
        await using var records = new SteadyRecords(cluster, Topic, perSecond: 500);
        await using var workers = ChildProcess.Start(JavaTool.Command(
            "class", Path.Combine(Clients.TestFolder, "java", "ShareWorkers.java"),
            cluster.Bootstrap, Topic, $"{WorkerCount}"));
        Assert.True(await workers.Prints(1, Limit), workers.ErrorText);

        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(10));
        for (var kill = 0; kill < KillCount && await pace.WaitForNextTickAsync(); kill++)
        {
            var node = cluster.Nodes[kill % ClusterProcesses.NodeCount];
            await node.Kill();
            await node.Restart();
            await topic.IsInSync();
        }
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

    private static string[][] Processed(ChildProcess workers) =>
        [.. workers.OutputText.Split('\n').SkipLast(1).Select(static line => line.Split(' '))];
}
