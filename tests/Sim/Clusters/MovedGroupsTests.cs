using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A node reads what it is to know of groups while that moves to another log directory.</summary>
public sealed class MovedGroupsTests
{
    private const int BrokerPort = 9092;
    private const int Partitions = 100;
    private const int Commits = 150;
    private const long MostlyCopiedMs = 750;

    private static readonly int Index = GroupCoordinator.PartitionOf("g", 50);
    private static readonly string Directory = $"{GroupCoordinator.Topic}-{Index}/";

    private readonly ClusterBench _bench = new(seed: 1, count: 3, logDirs: "one,two");

    [Fact]
    public void They_are_read_again_where_they_are_then()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", Partitions, 1)], 5_000));
        _bench.Until(() => Commit(0) == ErrorCode.None);
        AlterConfigOp[] small = [new("segment.bytes", "1048576")];    // so that reading takes long
        Assert.True(_bench.Run(() => _bench.Admin.AlterConfigs(
            ConfigResourceKind.Topic, GroupCoordinator.Topic, small, 5_000)).IsOk);
        for (var i = 1; i <= Commits; i++)
        {
            Assert.Equal(ErrorCode.None, Commit(i));
        }
        var leader = Image.Leader;
        var next = new NodeId(Image.Replicas.First(id => id != leader.Value));
        Restart(next);    // it has nothing of its log in memory
        var replica = _bench.Node(next).Partitions.Find(GroupCoordinator.Topic, Index)!;
        var from = _bench.World.Node(next).Disks.First(disk => disk.Name == replica.Log.Disk.Name);
        var to = _bench.World.Node(next).Disks.First(disk => disk != from);

        Move(next, to.Name);
        _bench.World.RunForMs(MostlyCopiedMs);
        _bench.Crash(leader, CrashKind.Process);
        _bench.Until(() => replica.IsLeader);
        Assert.Equal(from.Name, replica.Log.Disk.Name);
        from.Faults = new SlowRequests(DiskRequestKind.Read, Directory, 5);
        _bench.Until(() => replica.Log.Disk.Name == to.Name);
        _bench.Until(() => Commit(1_000) == ErrorCode.None);
    }

    private Testbed.Node.Controller.PartitionImage Image =>
        _bench.Node(_bench.Running).Metadata.Image.Topic(GroupCoordinator.Topic)!.Partitions[Index];

    private void Restart(NodeId node)
    {
        _bench.Stop(node);
        _bench.World.RunForMs(5_000);
        _bench.Crash(node, CrashKind.Process);
        _bench.World.Restart(node);
        _bench.Until(() => _bench.IsReady && Image.Isr.Count == 3);
    }

    private void Move(NodeId node, string directory)
    {
        var topic = new AlterReplicaLogDirsRequestAlterReplicaLogDirTopic
        {
            Name = GroupCoordinator.Topic,
            Partitions = [Index],
        };
        var wish = new AlterReplicaLogDirsRequestAlterReplicaLogDir { Path = directory, Topics = [topic] };
        var request = new AlterReplicaLogDirsRequest { Dirs = [wish] };
        var told = _bench.Ask<AlterReplicaLogDirsResponse>(node, BrokerPort, request, version: 2)!;
        Assert.Equal(ErrorCode.None, told.Results[0].Partitions[0].ErrorCode);
    }

    private ErrorCode Commit(long offset)
    {
        var found = _bench.FindCoordinator("g");
        if (found.ErrorCode != ErrorCode.None)
        {
            return found.ErrorCode;
        }
        var topic = new OffsetCommitRequestTopic
        {
            Name = "t",
            Partitions =
            [
                .. Enumerable.Range(0, Partitions).Select(index => new OffsetCommitRequestPartition
                {
                    PartitionIndex = index,
                    CommittedOffset = offset,
                    CommittedMetadata = new string('x', 4_000),
                }),
            ],
        };
        var request = new OffsetCommitRequest { GroupId = "g", Topics = [topic] };
        return _bench.Ask<OffsetCommitResponse>(new NodeId(found.NodeId), BrokerPort, request, 8)!
            .Topics[0].Partitions[0].ErrorCode;
    }
}
