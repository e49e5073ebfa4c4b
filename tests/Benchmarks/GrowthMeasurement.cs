using System;
using System.Collections.Generic;
using System.IO;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures how the cost of metadata operations grows with a <see cref="LargeCluster"/>. The cluster has
/// 1,000 partitions for each broker, so the failure of a broker affects as many partitions at every size.
/// </summary>
internal static class GrowthMeasurement
{
    private const int PartitionsPerBroker = 1_000;

    public static void Run(int partitionsPerTopic, IEnumerable<int> brokerCounts)
    {
        Measure(partitionsPerTopic, brokerCount: 15, TextWriter.Null);    // lets .NET compile the code
        foreach (var brokerCount in brokerCounts)
        {
            Measure(partitionsPerTopic, brokerCount, Console.Out);
        }
    }

    private static void Measure(int partitionsPerTopic, int brokerCount, TextWriter output)
    {
        var (cluster, partitions) = (new LargeCluster(brokerCount), brokerCount * PartitionsPerBroker);
        var title = $"{brokerCount} brokers, {partitions:N0} partitions";
        output.WriteLine($"{title,-36} processor   simulated   allocated   heap grows");
        var topicCount = partitions / partitionsPerTopic;
        Step("Create the topics", () => cluster.CreateTopics(topicCount, partitionsPerTopic));
        Step("Fail over one broker", () => cluster.KillBrokers(1));
        Step("Fence ten brokers", () => cluster.KillBrokers(10));
        Step("Change the controller", cluster.KillController);
        Step("Start a controller", cluster.StartController);
        Step("Restart a broker", cluster.RestartBroker);
        Step("Add 10,000 topics", () => cluster.CreateTopics(10_000, partitionsEach: 1));
        GC.KeepAlive(cluster);

        void Step(string name, Action step)
        {
            var heapBytes = GC.GetTotalMemory(forceFullCollection: true);
            var (used, began) = (Environment.CpuUsage.TotalTime, cluster.Now);
            var allocatedBytes = GC.GetAllocatedBytesForCurrentThread();
            step();
            output.WriteLine(
                $"  {name,-32}{(Environment.CpuUsage.TotalTime - used).TotalMilliseconds,9:N0} ms"
                + $"{cluster.Now.MsSince(began),9:N0} ms"
                + $"{(GC.GetAllocatedBytesForCurrentThread() - allocatedBytes) / 1e6,9:N0} MB"
                + $"{(GC.GetTotalMemory(forceFullCollection: true) - heapBytes) / 1e6,10:N0} MB");
        }
    }
}
