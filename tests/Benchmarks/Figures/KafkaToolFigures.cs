using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Runner.Verifying;

namespace Testbed.Tests.Benchmarks;

/// <summary>Measures a cluster with Kafka's performance tools, and records of 100 bytes.</summary>
internal sealed class KafkaToolFigures(NodeProgram kafka, MeasuredCluster cluster, FigureSink report)
{
    private const string Topic = "measured-by-kafka";
    private const int RecordCount = 5_000_000;
    private const int SteadyRate = 10_000;
    private const int SteadySeconds = 10;

    public async Task Run(string where)
    {
        await BrokerMeasurement.OnShard(async connect => Invariant.Assert(
            (await new Admin(connect(cluster.Bootstrap)).CreateTopics([new(Topic, 6, -1)], 60_000)).IsOk));
        var rates = new List<double>();
        while (rates is not [.., var before, var last] || last > 1.1 * before)
        {
            var run = await Produce(RecordCount, rate: -1, warming: RecordCount / 2, "batch.size=131072");
            rates.Add(run.Numbers(@"([\d.]+) records/sec")[0]);
        }
        report($"Records written a second, {where}", $"{rates.Max() / 1e6:F2} million");

        var read = await Tool("ConsumerPerformance", "--num-records", $"{2 * RecordCount}");
        report($"Records read a second, {where}", $"{read.Numbers(@", ([\d.]+)$")[0] / 1e6:F2} million");

        const int Measured = SteadyRate * SteadySeconds;
        var steady = await Produce(3 * Measured, SteadyRate, warming: 2 * Measured, "linger.ms=0");
        var ms = steady.Numbers(@"(\d+) ms 50th, \d+ ms 95th, (\d+) ms 99th, (\d+) ms 99.9th");
        report($"Latency at 10,000 records a second, {where}", $"{string.Join(" / ", ms)} ms");
    }

    private Task<MeasuredProgram> Produce(int count, int rate, int warming, string setting) => Tool(
        "ProducerPerformance", "--num-records", $"{count}", "--warmup-records", $"{warming}",
        "--throughput", $"{rate}", "--record-size", "100", "--command-property", setting);

    private Task<MeasuredProgram> Tool(string name, params string[] flags) => MeasuredProgram.Run(
    [
        .. kafka.Command, $"org.apache.kafka.tools.{name}", "--bootstrap-server", $"{cluster.Bootstrap}",
        "--topic", Topic, .. flags,
    ]);
}
