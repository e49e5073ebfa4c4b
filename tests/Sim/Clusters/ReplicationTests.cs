using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests that records acknowledged by all three replicas survive the loss of any broker.</summary>
public sealed class ReplicationTests
{
    private const string Topic = "t";

    private readonly ClusterBench _bench = new(seed: 8, count: 3);
    private readonly Producer _producer;

    public ReplicationTests()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic(Topic, 1, 3)], 5_000));
        _producer = new Producer(_bench.Cluster, new ProducerOptions());
        _bench.Run(() => _producer.Prepare(Topic, _bench.World.Now.PlusMs(10_000)));
    }

    [Fact]
    public void All_replicas_have_the_same_bytes()
    {
        Produce(100);
        _bench.Until(() => _bench.Ids.All(id => Copy(id).HighWatermark.Value == 100));
        Assert.Single(_bench.Ids.Select(Bytes).Distinct());
    }

    [Theory]
    [InlineData(CrashKind.Process)]
    [InlineData(CrashKind.PowerCut)]
    public void Another_leads_when_the_leader_dies_and_nothing_is_lost(CrashKind kind)
    {
        Produce(50);
        var leader = Leader();
        _bench.Crash(leader, kind);
        Produce(50);
        Assert.NotEqual(leader, Leader());

        _bench.World.Restart(leader);
        _bench.Until(() => _bench.IsReady && Copy(leader).HighWatermark.Value == 100);
        _bench.Until(() => _bench.Node(leader).Metadata.Image.Topic(Topic)!.Partitions[0].Isr.Count == 3);
        Assert.Single(_bench.Ids.Select(Bytes).Distinct());
    }

    private void Produce(int count)
    {
        for (var number = 0; number < count; number++)
        {
            _bench.Send(_producer, new ProducerRecord(Topic, null, new byte[] { (byte)number }));
        }
    }

    private NodeId Leader() => _bench.Ids.First(id =>
        _bench.World.Node(id).Shard is not null && Copy(id).IsLeader);

    private Testbed.Node.Replication.Partition Copy(NodeId id) => _bench.Node(id).Partitions.Find(Topic, 0)!;

    private uint Bytes(NodeId id) => Crc32C.Of(
        _bench.World.Node(id).Disks[0].Contents($"{Topic}-0/00000000000000000000.log"));
}
