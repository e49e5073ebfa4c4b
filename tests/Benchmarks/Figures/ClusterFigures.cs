using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Runner.Verifying;

namespace Testbed.Tests.Benchmarks;

/// <summary>The figures of one product's brokers. Each method has its own cluster.</summary>
internal sealed class ClusterFigures(NodeProgram program, FigureSink report)
{
    public Task Requests() => With(1, cluster => Measure(cluster, static it => it.Requests()));

    public Task Replication() => With(3, cluster => Measure(cluster, static it => it.ReplicatedWrites()));

    public Task Stalls() => With(3, cluster => StallMeasurement.Run(cluster, report));

    public Task Groups() => With(1, cluster => GroupMeasurement.Run(cluster.Bootstrap, 100, 1_000, report));

    public Task Shares() =>
        With(1, cluster => ShareMeasurement.Run(cluster.Bootstrap, cluster.Nodes[0], report));

    public Task Transactions() => With(3, async cluster =>
    {
        await TransactionMeasurement.Run(cluster.Bootstrap, 30, producerCount: 64, cluster.Nodes, report);
        await TransactionMeasurement.Run(cluster.Bootstrap, 200, producerCount: 1, cluster.Nodes, report);
    });

    public async Task Idle()
    {
        using (var single = new MeasuredCluster(program, 1))
        {
            report("Start of a node", $"{(await single.Start()).TotalSeconds:F1} s");
        }
        await With(3, cluster => Measure(cluster, static it => it.Idle()));
    }

    public async Task Throughput(NodeProgram kafka)
    {
        await With(1, cluster => new KafkaToolFigures(kafka, cluster, report).Run("one node"));
        await With(3, cluster => new KafkaToolFigures(kafka, cluster, report).Run("three replicas"));
    }

    public Task Failover() => With(3, async cluster =>
    {
        var pausesMs = new List<double>();
        for (var run = 0; run < (program.IsKafka ? 3 : 20); run++)
        {
            var killed = 0;
            await Measure(cluster, async it =>
            {
                (killed, var pauseMs) = await it.Failover();
                pausesMs.Add(pauseMs);
            });
            await cluster.Boot(killed);
        }
        report("Pause after `kill -9` of a leader, median", $"{WarmCost.Median(pausesMs) / 1e3:F2} s");
        report("Pause after `kill -9` of a leader, worst", $"{pausesMs.Max() / 1e3:F2} s");
    });

    private Task Measure(MeasuredCluster cluster, Func<BrokerMeasurement, EngineTask> measure) =>
        BrokerMeasurement.OnShard(connect => measure(new(connect(cluster.Bootstrap), cluster.Nodes, report)));

    private async Task With(int nodeCount, Func<MeasuredCluster, Task> measure)
    {
        using var cluster = new MeasuredCluster(program, nodeCount);
        await cluster.Start("log.cleaner.backoff.ms=2000");
        await measure(cluster);
    }
}
