using System.Linq;
using Testbed.Client;
using Xunit;
using PartitionImage = Testbed.Node.Controller.PartitionImage;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>New replicas that are copied at a bounded rate (KIP-73).</summary>
public sealed class ThrottleTests
{
    private const int RecordBytes = 500_000;
    private const int RecordCount = 12;
    private const string BytesPerSecond = "1000000";

    private readonly ClusterBench _bench = new(seed: 7, count: 3);

    private PartitionImage Partition => _bench.Node(_bench.Running).Metadata.Image.Topic("t")!.Partitions[0];

    [Fact]
    public void A_new_replica_comes_as_fast_as_it_can()
    {
        Fill();

        Assert.InRange(CopyMs(), 0, 2_000);
    }

    [Theory]
    [InlineData("leader")]
    [InlineData("follower")]
    public void A_new_replica_keeps_to_the_bound_of_either_side(string side)
    {
        Fill();
        foreach (var id in _bench.Ids)
        {
            Alter(ConfigResourceKind.Broker, $"{id}", $"{side}.replication.throttled.rate", BytesPerSecond);
        }
        Alter(ConfigResourceKind.Topic, "t", $"{side}.replication.throttled.replicas", "*");

        // 6 MB at 1 MB a second; the last of them, and half a second's, may come ahead of their time.
        Assert.InRange(CopyMs(), 3_500, 8_000);
    }

    private void Fill()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 1)], 5_000));
        var producer = new Producer(_bench.Cluster, new ProducerOptions());
        _bench.Run(() => producer.Prepare("t", _bench.World.Now.PlusMs(10_000)));
        for (var i = 0; i < RecordCount; i++)
        {
            _bench.Send(producer, new ProducerRecord("t", null, new byte[RecordBytes]));
        }
    }

    /// <summary>How long it takes until a second replica is in sync, in milliseconds.</summary>
    private long CopyMs()
    {
        var home = Partition.Leader;
        var other = _bench.Ids.First(node => node != home);
        var began = _bench.World.Now;
        _bench.Reassign("t", home.Value, other.Value);
        _bench.Until(() => Partition.Isr.Count == 2);
        return _bench.World.Now.MsSince(began);
    }

    private void Alter(ConfigResourceKind kind, string name, string setting, string value)
    {
        var change = new AlterConfigOp(setting, value);
        var told = _bench.Run(() => _bench.Admin.AlterConfigs(kind, name, [change], 5_000));
        Assert.True(told.IsOk, told.Message);
    }
}
