using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A broker hears later that it leads than its follower, which copies others from it too.</summary>
public sealed class LateLeaderTests
{
    private const int LateMs = 20;

    private readonly ClusterBench _bench = new(seed: 1, count: 3);

    [Fact]
    public void Its_follower_asks_again_before_there_is_news_of_the_others()
    {
        var leader = _bench.Controller;
        var others = _bench.Ids.Where(id => id != leader).ToList();
        var (next, follower) = (others[0], others[1]);
        Create("idle", next, follower);
        Create("busy", leader, next, follower);
        var record = new ProducerRecord("busy", null, new byte[1]);
        var producer = new Producer(_bench.Cluster, new ProducerOptions());
        _bench.Run(() => producer.Prepare("busy", _bench.World.Now.PlusMs(10_000)));
        _bench.Send(producer, record);
        _bench.World.Network.SetDelay(leader, next, new Delay(LateMs * Instant.TicksPerMs));

        var stoppedAt = _bench.World.Now;
        _bench.Stop(leader);
        _bench.Until(() => Busy(follower).Leader == next);
        _bench.Send(producer, record);

        Assert.InRange(_bench.World.Now.MsSince(stoppedAt), LateMs, 300);
    }

    [Fact]
    public void The_first_record_of_a_new_topic_does_not_wait_for_others_either()
    {
        var others = _bench.Others;
        var (leader, follower) = (others[0], others[1]);
        Create("idle", leader, follower);
        _bench.World.RunForMs(3_000);
        _bench.World.Network.SetDelay(_bench.Controller, leader, new Delay(LateMs * Instant.TicksPerMs));
        Create("busy", leader, follower);
        var producer = new Producer(_bench.Cluster, new ProducerOptions());
        _bench.Run(() => producer.Prepare("busy", _bench.World.Now.PlusMs(10_000)));

        var sentAt = _bench.World.Now;
        _bench.Send(producer, new ProducerRecord("busy", null, new byte[1]));
        Assert.InRange(_bench.World.Now.MsSince(sentAt), 0, 150);
    }

    /// <summary>Its log is still cut when another leader is elected.</summary>
    [Fact]
    public void A_follower_that_is_not_ready_yet_does_not_wait_for_others()
    {
        var bench = new ClusterBench(seed: 5, count: 4);
        var others = bench.Others;
        var (old, next, follower) = (others[0], others[1], others[2]);
        Create(bench, "idle", next, follower);
        Create(bench, "busy", old, next, follower);
        var record = new ProducerRecord("busy", null, new byte[1]);
        var producer = new Producer(bench.Cluster, new ProducerOptions());
        bench.Run(() => producer.Prepare("busy", bench.World.Now.PlusMs(10_000)));
        bench.Send(producer, record);
        var copy = bench.Node(follower).Partitions.Find("busy", 0)!;
        Assert.True(copy.TryLock());
        bench.Stop(old);
        bench.Until(() => bench.Node(follower).Metadata.Image.Topic("busy")!.Partitions[0].Leader == next);
        bench.World.RunForMs(30);
        copy.Unlock();

        var sentAt = bench.World.Now;
        bench.Send(producer, record);
        Assert.InRange(bench.World.Now.MsSince(sentAt), 0, 300);
    }

    private PartitionImage Busy(NodeId witness) =>
        _bench.Node(witness).Metadata.Image.Topic("busy")!.Partitions[0];

    private void Create(string topic, params NodeId[] replicas) => Create(_bench, topic, replicas);

    private static void Create(ClusterBench bench, string topic, params NodeId[] replicas)
    {
        var wish = new NewTopic(topic) { Assignment = [[.. replicas.Select(static id => id.Value)]] };
        bench.Run(() => bench.Admin.CreateTopics([wish], 5_000));
    }
}
