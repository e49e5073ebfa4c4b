using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests a producer that keeps sending while its topic is deleted and recreated.</summary>
public sealed class RecreatedTopicTests
{
    private const int Count = 40;

    /// <summary>Its client knows the new topic before the leader, which then takes any first batch.</summary>
    [Theory]
    [InlineData(460)]
    [InlineData(480)]
    public void Its_records_stay_in_order(long pauseMs)
    {
        var bench = new ClusterBench(seed: 41, count: 3);
        var leader = bench.Others[^1];
        var topic = new NewTopic("t") { Assignment = [[leader.Value]] };
        bench.Run(() => bench.Admin.CreateTopics([topic], 5_000));
        var producer = new Producer(bench.Cluster, new ProducerOptions { LingerMs = 0 });
        bench.Run(() => producer.Prepare("t", bench.World.Now.PlusMs(10_000)));
        for (var i = 0; i < 7; i++)
        {
            bench.Send(producer, Record());
        }
        Assert.True(bench.Cluster.Metadata.TryTopic("t", out var old));
        bench.Run(() => bench.Admin.DeleteTopics(["t"], 5_000));
        bench.World.RunForMs(2_000);
        bench.World.Network.SetDelay(bench.Controller, leader, new Delay(300 * Instant.TicksPerMs));
        bench.Do(() => _ = bench.Admin.CreateTopics([topic], 5_000));
        for (var i = 0; i < 20 && !IsKnown(); i++)
        {
            bench.Do(() => _ = bench.Cluster.Refresh(bench.World.Now.PlusMs(100)));
            bench.World.RunForMs(10);
        }

        var told = new ToldOffsets();
        bench.World.Network.SetDelay(leader, new NodeId(100), new Delay(100 * Instant.TicksPerMs));
        bench.World.RunForMs(pauseMs);
        for (var i = 0; i < Count; i++)
        {
            var token = i;
            bench.Do(() => producer.Send(Record(), told, token));
            bench.World.RunForMs(12);
        }
        bench.World.Network.SetDelay(bench.Controller, leader, default);
        bench.Until(() => told.ByToken.Count == Count);
        Assert.Equal(Enumerable.Range(0, Count).Select(static i => (long)i), told.ByToken.Values);

        bool IsKnown() => bench.Cluster.Metadata.TryTopic("t", out var now)
            && now is { Error: ErrorCode.None, IsStale: false }
            && now.Id != old!.Id;
    }

    /// <summary>It knows of both, and is busy with another topic that was deleted.</summary>
    [Fact]
    public void Its_leader_does_not_take_the_deleted_one_for_the_new_one()
    {
        var bench = new ClusterBench(seed: 78, count: 3);
        var leader = bench.Others[0];
        var topic = new NewTopic("t") { Assignment = [[leader.Value]] };
        bench.Run(() => bench.Admin.CreateTopics([topic, topic with { Name = "busy" }], 5_000));
        bench.SendAll(new TopicPartition("t", 0), 7);
        bench.World.Node(leader).Disks[0].Faults = new SlowRequests(DiskRequestKind.Rename, "busy-0", 500);
        var old = bench.Node(leader).Partitions.Find("t", 0)!;
        bench.Run(() => bench.Admin.DeleteTopics(["busy"], 5_000));
        bench.Run(() => bench.Admin.DeleteTopics(["t"], 5_000));
        bench.Run(() => bench.Admin.CreateTopics([topic], 5_000));
        bench.Until(() => bench.Node(leader).Metadata.Image.Topic("t") is { } now && now.Id != old.TopicId);
        Assert.False(old.IsRemoved);

        var latest = new ListOffsetsRequestPartition { Timestamp = -1, CurrentLeaderEpoch = -1 };
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics = [new ListOffsetsRequestTopic { Name = "t", Partitions = [latest] }],
        };
        var told = bench.Ask<ListOffsetsResponse>(leader, 9092, request, 5)!.Topics[0].Partitions[0];
        Assert.NotEqual((ErrorCode.None, 7), (told.ErrorCode, told.Offset));
    }

    private static ProducerRecord Record() => new("t", null, new byte[1]) { Partition = 0 };

    private sealed class ToldOffsets : IProduceListener
    {
        public SortedDictionary<long, long> ByToken { get; } = [];

        public void OnProduced(long token, in ProduceResult result) =>
            ByToken[token] = result.IsStored ? result.Offset.Value : -1;
    }
}
