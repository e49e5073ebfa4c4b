using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// Tests that the leader does not wait for an out-of-sync replica, even one that kept up earlier.
/// </summary>
public sealed class OutOfSyncReplicaTests
{
    private const int Missed = 150;    // of 100 kB: some answers' worth
    private static readonly TopicPartition Two = new("two", 0);
    private static readonly TopicPartition Three = new("three", 0);

    private readonly ClusterBench _bench = new(seed: 22, count: 3);
    private readonly NodeId _leader;
    private readonly NodeId _follower;

    public OutOfSyncReplicaTests()
    {
        var others = _bench.Others;
        (_leader, _follower) = (others[0], others[1]);
        int[] two = [_leader.Value, _follower.Value];
        var wishes = new[]
        {
            new NewTopic(Two.Topic) { Assignment = [two] },
            new NewTopic(Three.Topic) { Assignment = [[.. two, _bench.Controller.Value]] },
        };
        _bench.Run(() => _bench.Admin.CreateTopics(wishes, 5_000));
        _bench.SendAll(Two, 3);
        _bench.SendAll(Three, 3);
    }

    [Fact]
    public void A_replica_that_returns_after_a_crash_is_not_waited_for()
    {
        _bench.Crash(_follower, CrashKind.Process);
        Return(Two);
        Assert.InRange(SlowestMs(Two), 0, 200);
    }

    [Fact]
    public void A_replica_that_was_stopped_in_order_is_not_waited_for_when_it_returns()
    {
        _bench.Stop(_follower);
        _bench.Until(() => Isr(Three) == 2);
        _bench.World.RunForMs(2_000);
        _bench.Crash(_follower, CrashKind.Process);
        Return(Three);
        Assert.InRange(SlowestMs(Three), 0, 200);
    }

    [Fact]
    public void A_replica_that_dies_again_before_it_has_caught_up_is_not_waited_for()
    {
        _bench.Crash(_follower, CrashKind.Process);
        Return(Two);
        var producer = new Producer(_bench.Cluster, new ProducerOptions { LingerMs = 0 });
        _bench.Run(() => producer.Prepare(Two.Topic, _bench.World.Now.PlusMs(10_000)));
        var told = new ToldResults();
        var record = new ProducerRecord(Two.Topic, null, new byte[1]) { Partition = 0 };
        var began = _bench.World.Now;
        _bench.Do(() => producer.Send(record, told, 0));
        _bench.World.RunForMs(200);
        _bench.Crash(_follower, CrashKind.Process);
        _bench.Until(() => told.Results.Count > 0, 200_000);
        Assert.True(told.Results[0].IsStored);
        Assert.InRange(_bench.World.Now.MsSince(began), 0, 1_000);
    }

    [Fact]
    public void A_deletion_does_not_wait_for_a_broker_that_is_gone()
    {
        _bench.Crash(_follower, CrashKind.Process);
        var began = _bench.World.Now;
        _bench.DeleteBelow(_leader, Two, 2);
        Assert.InRange(_bench.World.Now.MsSince(began), 0, 1_000);
    }

    private int Isr(TopicPartition which) =>
        _bench.Node(_leader).Metadata.Image.Topic(which.Topic)!.Partitions[0].Isr.Count;

    private Partition Copy(NodeId id, TopicPartition which) =>
        _bench.Node(id).Partitions.Find(which.Topic, 0)!;

    /// <summary>The follower takes part again, and has asked for what it has missed.</summary>
    private void Return(TopicPartition which)
    {
        var others = which == Two ? 1 : 2;
        _bench.Until(() => Isr(which) == others);
        _bench.SendAll(which, Missed, valueBytes: 100_000);
        var leading = Copy(_leader, which).Leading!;
        var life = leading.EpochOf(_follower.Value);
        _bench.World.Restart(_follower);
        _bench.Until(() => _bench.World.Node(_follower).Shard is not null);
        _bench.World.Network.SetDelay(_leader, _follower, new Delay(500 * Instant.TicksPerMs));
        _bench.Until(() => _bench.IsBooted(_follower) && leading.EpochOf(_follower.Value) > life
            && _bench.Node(_leader).Metadata.Image.Broker(_follower) is { IsActive: true });
        Assert.Equal(others, Isr(which));
    }

    private long SlowestMs(TopicPartition which)
    {
        var slowest = 0L;
        for (var i = 0; i < 10; i++)
        {
            var began = _bench.World.Now;
            _bench.SendAll(which, 1);
            slowest = long.Max(slowest, _bench.World.Now.MsSince(began));
            _bench.World.RunForMs(100);
        }
        return slowest;
    }
}
