using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A coordinator meets damage while it loads, and no other replica can take over.</summary>
public sealed class CoordinatorRepairTests
{
    private const string Segment = "__consumer_offsets-0/00000000000000000000.log";

    private static readonly TopicPartition Orders = new("orders", 0);

    private readonly ClusterBench _bench = new(
        seed: 1,
        count: 5,
        settings: ["offsets.topic.num.partitions=1", "offsets.topic.replication.factor=2"]);

    private PartitionImage Offsets =>
        _bench.Node(_bench.Running).Metadata.Image.Topic("__consumer_offsets")!.Partitions[0];

    [Fact]
    public void The_same_leader_serves_its_groups_after_the_repair()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic(Orders.Topic)], 5_000));
        for (var offset = 1; offset <= 5; offset++)
        {
            var position = new OffsetAndMetadata(new Offset(offset));
            _bench.Run(() => _bench.Admin.AlterGroupOffsets("billing", new() { [Orders] = position }, 9_000));
        }
        var (former, leader) = (Offsets.Leader, new NodeId(Offsets.Replicas[1]));
        _bench.World.RunForMs(40_000);
        var disk = _bench.World.Node(leader).Disks[0];
        var sound = disk.Contents(Segment)!;
        _bench.Overwrite(leader, Segment, 80, (byte)(sound[80] ^ 0x40));
        _bench.Crash(former, CrashKind.Process);
        _bench.Until(() => Offsets.Leader == leader);
        Assert.NotEqual(ErrorCode.None, Fetch().Error);
        var epoch = Offsets.LeaderEpoch;

        _bench.World.Restart(former);
        _bench.Until(() => disk.Contents(Segment)!.AsSpan().StartsWith(sound));

        Assert.Equal(ErrorCode.None, Fetch().Error);
        Assert.Equal((leader, epoch), (Offsets.Leader, Offsets.LeaderEpoch));
    }

    private CommittedOffsets Fetch() => _bench.Run(() => _bench.Admin.ListGroupOffsets("billing", 3_000));
}
