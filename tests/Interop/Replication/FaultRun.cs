using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>
/// Leaders fail, one after the other, while a producer writes. Then every record must be there, once and in
/// order, and all replicas must have the same bytes. With TESTBED_LONG_TESTS=1 a run has a million records,
/// and a fault every few seconds.
/// </summary>
internal sealed class FaultRun(ClusterProcesses cluster, FaultyNodes nodes, ITestOutputHelper output)
{
    private const string Topic = "numbers";
    private const int PartitionCount = 6;
    private const int FaultsMin = 2;
    private const int LongRecordCount = 1_000_000;

    private static readonly int RecordsMin = LongTheoryAttribute.IsWanted ? LongRecordCount : 0;

    /// <summary>A silent node is given up sooner than by default, so that a fault takes seconds.</summary>
    public static string[] Settings { get; } =
        ["broker.session.timeout.ms=2000", "broker.heartbeat.interval.ms=400"];

    public async Task Endure(LeaderFault fault)
    {
        var topic = new ReplicatedTopic(cluster, Topic, PartitionCount);
        await topic.Create("min.insync.replicas=2", "segment.bytes=1048576");
        await using var records = new SteadyRecords(cluster, Topic);
        var since = Stopwatch.StartNew();
        var faultCount = await Strike(fault, topic, records);
        var seconds = since.Elapsed.TotalSeconds;

        var read = Delivery.Of(await records.Finish(), records.WrittenCount);
        await topic.IsInSync();
        var readAgain = Delivery.Of(await topic.Read(), records.WrittenCount);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{fault}: {faultCount} faults in {seconds:F1} s, {records.WrittenCount} written; {readAgain}"));
        Assert.Equal(Delivery.Perfect(records.WrittenCount), readAgain);
        Assert.Equal(readAgain, read);

        await cluster.Stop();
        CompareReplicas();
    }

    /// <summary>The number of faults that there were.</summary>
    private async Task<int> Strike(LeaderFault fault, ReplicatedTopic topic, SteadyRecords records)
    {
        var count = 0;
        for (var witness = 1; count < FaultsMin || records.WrittenCount < RecordsMin; count++)
        {
            await records.Flow();
            var leader = await topic.LeaderOf(count % PartitionCount, witness);
            // Ask the next node for the new leader, because the failing node may have stale metadata.
            witness = leader % ClusterProcesses.NodeCount + 1;
            await nodes.Begin(fault, leader);
            await topic.HasOtherLeadersThan(leader, witness);
            await records.CatchUp();
            await GetWell(fault, leader, topic, records);
        }
        return count;
    }

    /// <summary>
    /// A node that has missed its successors claims to lead until it hears of them. Clients that compare
    /// leader epochs do not believe it; librdkafka before 2.4 does, and gives up over sequence numbers that
    /// the node does not have. So the clients stand still for that moment.
    /// </summary>
    private async Task GetWell(LeaderFault fault, int node, ReplicatedTopic topic, SteadyRecords records)
    {
        if (fault == LeaderFault.Killed)
        {
            await nodes.End(fault, node);    // it serves when it knows
            return;
        }
        records.Hold();
        await nodes.End(fault, node);
        await topic.HasOtherLeadersThan(node, witness: node);
        records.Release();
    }

    private void CompareReplicas()
    {
        var directories = cluster.Nodes.Select(static node => node.Directory).ToList();
        var batchCount = Enumerable.Range(0, PartitionCount)
            .Sum(partition => ReplicaFiles.Compare(directories, $"{Topic}-{partition}"));
        output.WriteLine($"{batchCount} batches are the same on all replicas");
    }
}
