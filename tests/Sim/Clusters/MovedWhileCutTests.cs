using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A leader is deposed, and its log cut, while the replica moves to another log directory.</summary>
public sealed class MovedWhileCutTests
{
    private const int BrokerPort = 9092;
    private const int RecordBytes = 50_000;
    private static readonly TopicPartition One = new("t", 0);

    private readonly ClusterBench _bench = new(seed: 31, count: 3, logDirs: "one,two");

    [Fact]
    public void It_arrives()
    {
        var brokers = _bench.Others;
        var (old, next) = (brokers[0], brokers[1]);
        int[] both = [old.Value, next.Value];
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t") { Assignment = [both] }], 5_000));
        var slow = new AlterConfigOp("replica.alter.log.dirs.io.max.bytes.per.second", $"{RecordBytes}");
        Assert.True(_bench.Run(() => _bench.Admin.AlterConfigs(
            ConfigResourceKind.Broker, $"{old}", [slow], 5_000)).IsOk);
        _bench.SendAll(One, 20, valueBytes: RecordBytes);
        _bench.World.RunForMs(2_000);
        _bench.Separate(old);
        _bench.SendAll(One, 5, valueBytes: RecordBytes, isSafe: false);
        var from = Copy(old).Log.LogDir.Disk.Name;
        Move(old, from == "one" ? "two" : "one");
        _bench.Until(() => Copy(next).IsLeader);
        _bench.Reunite(old);
        _bench.Until(() => Copy(old) is { IsLeader: false, Log.EndOffset.Value: 20 });
        Assert.Equal(from, Copy(old).Log.LogDir.Disk.Name);

        _bench.Until(() => Copy(old).Log.LogDir.Disk.Name != from);
    }

    private void Move(NodeId broker, string to)
    {
        var topic = new AlterReplicaLogDirsRequestAlterReplicaLogDirTopic { Name = "t", Partitions = [0] };
        var place = new AlterReplicaLogDirsRequestAlterReplicaLogDir { Path = to, Topics = [topic] };
        var request = new AlterReplicaLogDirsRequest { Dirs = [place] };
        var answer = _bench.Ask<AlterReplicaLogDirsResponse>(broker, BrokerPort, request, version: 2)!;
        Assert.Equal(ErrorCode.None, answer.Results[0].Partitions[0].ErrorCode);
    }

    private Partition Copy(NodeId id) => _bench.Node(id).Partitions.Find("t", 0)!;
}
