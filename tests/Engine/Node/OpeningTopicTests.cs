using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class OpeningTopicTests
{
    [Fact]
    public void A_topic_whose_logs_are_opening_gets_errors_that_clients_retry()
    {
        var bench = new NodeBench(1);
        var client = bench.Connect();
        bench.Machine.Disks[0].Faults = new SlowWrites(ms: 1_000);
        bench.Connect().Send(NodeBench.Creation("t", partitions: 1), 7, 0);
        var metadata =
            new MetadataRequest { Topics = [new() { Name = "t" }], AllowAutoTopicCreation = false };
        var error = ErrorCode.UnknownTopicOrPartition;
        while (error == ErrorCode.UnknownTopicOrPartition)
        {
            error = bench.Ask<MetadataResponse>(client, metadata, 12).Topics[0].ErrorCode;
        }

        var offsets = new ListOffsetsRequest { Topics = [new() { Name = "t", Partitions = [new()] }] };
        var listed = bench.Ask<ListOffsetsResponse>(client, offsets, 7).Topics[0];
        var fetched = bench.Ask<FetchResponse>(client, NodeBench.Fetch("t", 0, waitMs: 0), 12).Responses[0];
        var produced = bench.Ask<ProduceResponse>(client, bench.Produce("t", "v"), 9).Responses[0];

        Assert.Equal(ErrorCode.LeaderNotAvailable, error);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, listed.Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, fetched.Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, produced.PartitionResponses[0].ErrorCode);
    }
}
