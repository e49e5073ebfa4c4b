using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// The disk refuses something of a partition's directory, and all is well after the next start.
/// </summary>
public sealed class RefusedPartitionTests
{
    private const int PartitionCount = 12;
    private static readonly NodeId Broker = new(1);

    /// <summary>
    /// One file or the whole partition directory is unreadable, as after a change of permissions. Open files
    /// can still be synced.
    /// </summary>
    [Theory]
    [InlineData("t-0/partition.metadata")]
    [InlineData("t-0")]
    public void One_that_cannot_be_read_keeps_its_records_and_harms_no_other(string refused)
    {
        var bench = new NodeBench(1);
        var client = bench.Connect();
        bench.CreateTopic(client, "t", 2);
        bench.Ask<ProduceResponse>(client, bench.Produce("t", "a"), 9);
        var disk = bench.World.Node(Broker).Disks[0];
        disk.Faults = new RefusedRequests(
            IoStatus.Failed,
            request => request.Path.StartsWith(refused) && request.Kind != DiskRequestKind.Sync);
        for (var i = 0; i < 2; i++)
        {
            bench.Restart();
            bench.RunForMs(1_000);
            client = bench.Connect();
            Assert.Equal(ErrorCode.KafkaStorageError, Produce(bench, client, 0));
            Assert.Equal(ErrorCode.None, Produce(bench, client, 1));
        }

        disk.Faults = null;
        bench.Restart();
        bench.RunForMs(1_000);
        Assert.Equal(["a"], bench.Fetched(bench.Connect(), "t"));
    }

    /// <summary>
    /// There is nothing in it that could be lost. After a failed sync the whole machine is started again.
    /// </summary>
    [Theory]
    [InlineData(DiskRequestKind.Open)]
    [InlineData(DiskRequestKind.List)]
    [InlineData(DiskRequestKind.CreateDirectory)]
    [InlineData(DiskRequestKind.Write)]
    [InlineData(DiskRequestKind.Sync)]
    [InlineData(DiskRequestKind.Rename)]
    public void A_new_one_is_made_when_the_disk_works_again(DiskRequestKind refused)
    {
        var bench = new NodeBench(1, "log.dirs=one,two");
        var left = 1;
        bench.World.Node(Broker).Disks[1].Faults = new RefusedRequests(
            IoStatus.Failed,
            request => request.Kind == refused && request.Path.StartsWith("t-") && left-- > 0);
        bench.CreateTopic(bench.Connect(), "t", PartitionCount);
        bench.RunForMs(1_000);
        Assert.True(left <= 0);

        bench.Stop();
        bench.Crash(refused == DiskRequestKind.Sync ? CrashKind.PowerCut : CrashKind.Process);
        bench.RunForMs(1_000);
        var client = bench.Connect();
        Assert.All(
            Enumerable.Range(0, PartitionCount),
            index => Assert.Equal(ErrorCode.None, Produce(bench, client, index)));
    }

    private static ErrorCode Produce(NodeBench bench, RawClient client, int partition) =>
        bench.Ask<ProduceResponse>(client, bench.Produce("t", "b", partition: partition), 9)
            .Responses[0].PartitionResponses[0].ErrorCode;
}
