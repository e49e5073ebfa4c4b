using System.Linq;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Tiers;

/// <summary>Reads of a tiered topic whose log start offset moves at the same time.</summary>
public sealed class TierRaceTests
{
    /// <summary>The delay is random, so only some of the searches miss their object.</summary>
    [Fact]
    public void A_search_whose_segment_is_deleted_finds_the_next_record()
    {
        const int Count = 20;
        var bench = new TieredBench(Count + 1);
        var repeatedCount = 0;
        for (var start = 0; start < Count; start++)
        {
            var client = bench.Node.Connect();
            var trouble = bench.BreakStore(StoreEffect.Slow, delayMsMax: 900);
            client.Send(TieredBench.Lookup(timestamp: 1), 11, correlationId: 1);
            bench.Node.RunForMs(5);
            bench.Store.Troubles.Remove(trouble);

            Assert.Equal(ErrorCode.None, bench.DeleteBelow(start + 1));
            bench.Node.Until(() => client.Answers.Count == 1);

            var found = client.Read<ListOffsetsResponse>(0, 11).Topics[0].Partitions[0];
            Assert.Equal(ErrorCode.None, found.ErrorCode);
            Assert.InRange(found.Offset, start, start + 1);
            repeatedCount += found.Offset > start ? 1 : 0;
        }
        Assert.NotEqual(0, repeatedCount);
    }

    /// <summary>The replica outlives its folder while the node opens the logs of another topic.</summary>
    [Fact]
    public void A_resting_fetch_session_learns_that_the_remote_records_of_a_deleted_topic_are_gone()
    {
        var bench = new TieredBench(count: 5);
        var (node, client) = (bench.Node, bench.Node.Connect());
        node.CreateTopic(client, "idle", partitions: 20);    // only the partitions of a large session rest
        var full = NodeBench.Fetch(TieredBench.Topic, 5, waitMs: 0);
        full.SessionEpoch = 0;
        full.Topics.Add(new()
        {
            Topic = "idle",
            Partitions = [.. Enumerable.Range(0, 20).Select(static index => new FetchRequestPartition
            {
                Partition = index,
                PartitionMaxBytes = 1_000,
            })],
        });
        var first = node.Ask<FetchResponse>(client, full, 12);
        Assert.Equal(0, first.Responses[0].Partitions[0].LogStartOffset);
        Assert.Empty(Continue(epoch: 1).Responses);
        var (partition, admin) = (node.Node.Partitions.Find(TieredBench.Topic, 0)!, node.Connect());

        node.Connect().Send(NodeBench.Creation("large", partitions: 200), 7, correlationId: 1);
        node.Until(() => node.Node.Metadata.Image.Topic("large") is not null);
        admin.Send(NodeBench.Deletion(TieredBench.Topic), 6, correlationId: 1);
        node.Until(() => node.Node.Metadata.Image.Topic(TieredBench.Topic) is null);

        Assert.Single(Continue(epoch: 2).Responses);
        Assert.False(partition.IsRemoved);

        FetchResponse Continue(int epoch) => node.Ask<FetchResponse>(
            client, new FetchRequest { SessionId = first.SessionId, SessionEpoch = epoch }, 12);
    }
}
