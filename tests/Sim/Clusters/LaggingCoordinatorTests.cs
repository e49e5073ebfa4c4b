using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests a coordinator that does not know yet that a topic was recreated.</summary>
public sealed class LaggingCoordinatorTests
{
    private const string Group = "g0";
    private static readonly TopicPartition Partition = new("t", 0);

    private readonly ClusterBench _bench = new(seed: 2, count: 3);

    private NodeId Coordinator => _bench.Node(_bench.Running).Metadata.Image.Topic(GroupCoordinator.Topic)
        ?.Partitions[GroupCoordinator.PartitionOf(Group, 50)].Leader ?? NodeId.None;

    [Fact]
    public void What_it_tells_of_the_topic_before_does_not_count()
    {
        var offsets = new SortedDictionary<TopicPartition, OffsetAndMetadata> { [Partition] = new(new(3)) };
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 3)], 5_000));
        _bench.SendAll(Partition, 5);
        Assert.True(_bench.Run(() => _bench.Admin.AlterGroupOffsets(Group, offsets, 30_000)).IsOk);
        var coordinator = Coordinator;
        Assert.NotEqual(_bench.Controller, coordinator);
        var other = _bench.Ids.First(id => id != coordinator);
        _bench.Separate(coordinator);
        Assert.True(_bench.Run(() => _bench.Admin.DeleteTopics(["t"], 5_000)).IsOk);
        var anew = new NewTopic("t") { Assignment = [[other.Value]] };
        var made = _bench.Run(() => _bench.Admin.CreateTopics([anew], 5_000));
        Assert.Equal(ErrorCode.None, made.Value!.Single().Error);

        _bench.SendAll(Partition, 5);
        var read = Read(other);
        _bench.World.RunForMs(5_000);
        _bench.Reunite(coordinator);
        _bench.World.RunForMs(60_000);
        Assert.Equal([0L, 1, 2, 3, 4], read);
    }

    /// <summary>Offsets that a consumer of the group reads, who asks that node first.</summary>
    private List<long> Read(NodeId first)
    {
        var options = _bench.Cluster.Options with { Bootstrap = [new NetworkAddress($"n{first}", 9092)] };
        var consumer = new GroupConsumer(
            new ClusterClient(_bench.Cluster.Shard, options),
            new GroupOptions { GroupId = Group, OffsetReset = OffsetReset.Earliest },
            new ConsumerOptions());
        var read = new List<long>();
        _bench.Do(() =>
        {
            consumer.Assign([Partition]);
            _ = ReadOn();
        });
        return read;

        async EngineTask ReadOn()
        {
            while (true)
            {
                var poll = await consumer.Poll(1_000);
                read.AddRange(poll.Records.Select(static one => one.Offset.Value));
            }
        }
    }
}
