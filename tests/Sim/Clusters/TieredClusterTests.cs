using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Tiers;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests tiered storage with several brokers.</summary>
public sealed class TieredClusterTests
{
    private const int LocalBytes = 40_000;
    private const int ValueBytes = 5_000;

    private static readonly TopicPartition Tiered = new("t", 0);

    private readonly ClusterBench _bench = new(
        seed: 3,
        count: 4,
        settings: ["remote.log.storage.url=file:///simulated", "remote.log.manager.task.interval.ms=200"]);

    private readonly NodeId _leader;
    private readonly NodeId _follower;
    private readonly NodeId _spare;

    public TieredClusterTests() => (_leader, _follower, _spare) = (Other(0), Other(1), Other(2));

    private SimBucket Bucket => _bench.World.Store.Bucket;

    [Fact]
    public void An_added_replica_copies_only_the_local_tail_also_while_the_store_is_dead()
    {
        Create();
        Write(100);
        _bench.World.Store.Troubles.Add(new(static _ => true, StoreEffect.Failing, 100, 0));

        Assert.Equal(ErrorCode.None, _bench.Reassign(Tiered.Topic, _spare.Value));
        _bench.Until(() => _bench.Node(_spare).Partitions.Find(Tiered.Topic, 0) is { IsLeader: true });

        Assert.InRange(Replica(_spare).Log.SizeBytes, LocalBytes, 2 * LocalBytes);
        _bench.World.Store.Troubles.Clear();
        _bench.World.RunForMs(5_000);
        Assert.Equal(Offset.Zero, Tier(_spare).Start);
        Assert.Equal(Offset.Zero, Tier(_spare).Reads.AllEpochs().Starts[0].Start);
    }

    [Fact]
    public void A_deposed_leader_deletes_nothing()
    {
        Create();
        Write(30);
        var old = Tier(_leader);
        _bench.Separate(_leader);
        _bench.Until(() => Replica(_follower).IsLeader && Tier(_follower).IsSaved);
        _bench.World.RunForMs(1_000);
        var segments = Bucket.Keys.Where(static key => key.Contains("/segments/")).ToList();

        _bench.World.Node(_leader).Shard!.Post(new Deletion(old), 0);
        _bench.World.RunForMs(5_000);

        Assert.True(old.Manifests.IsDeposed);
        Assert.Equal(Offset.Zero, old.Confirmed!.Start);
        Assert.Subset(Bucket.Keys.ToHashSet(), segments.ToHashSet());
        _bench.Crash(_follower, CrashKind.Process);
        _bench.World.Restart(_follower);
        _bench.World.RunForMs(15_000);
        Assert.Equal(Offset.Zero, Tier(_follower).Start);
    }

    [Fact]
    public void Segments_stay_on_disk_while_a_replica_uses_another_store()
    {
        var other = new SimStore(_bench.World);
        _bench.StoreOf = node => node == _follower ? other : _bench.World.Store;
        Restart(_follower);
        Create();

        Write(30);

        Assert.Equal(Offset.Zero, Replica(_leader).Log.StartOffset);
        var trouble = Assert.Single(_bench.Node(_leader).Describe(isComplete: false).Troubles);
        Assert.Contains($"broker {_follower} has not written to this store", trouble.Words);
    }

    [Fact]
    public void Segments_stay_on_the_disk_of_an_only_replica_whose_store_the_other_brokers_do_not_use()
    {
        var other = new SimStore(_bench.World);
        _bench.StoreOf = node => node == _leader ? other : _bench.World.Store;
        Restart(_leader);
        _bench.Run(() => _bench.Admin.CreateTopics([Wish() with { Assignment = [[_leader.Value]] }], 5_000));

        Write(30);

        Assert.NotEmpty(Tier(_leader).Confirmed!.Segments);
        Assert.Equal(Offset.Zero, Replica(_leader).Log.StartOffset);
    }

    [Fact]
    public void A_topic_is_not_tiered_while_a_broker_has_no_store()
    {
        _bench.StoreOf = node => node == _spare ? null : _bench.World.Store;
        Restart(_spare);

        var result = _bench.Run(() => _bench.Admin.CreateTopics([Wish()], 5_000)).Value![0];

        Assert.Equal(ErrorCode.InvalidConfig, result.Error);
        Assert.Contains($"broker {_spare}. Set remote.log.storage.url", result.Message);
    }

    private NodeId Other(int index) => _bench.Others[index];

    private Partition Replica(NodeId node) => _bench.Node(node).Partitions.Find(Tiered.Topic, 0)!;

    private TierLeader Tier(NodeId node) => _bench.Node(node).Tiers.Of(Replica(node))!;

    private NewTopic Wish() => new(Tiered.Topic)
    {
        Assignment = [[_leader.Value, _follower.Value]],
        Configs =
        [
            new("remote.storage.enable", "true"), new("segment.ms", "1"),
            new("local.retention.bytes", $"{LocalBytes}"),
        ],
    };

    private void Create() => _bench.Run(() => _bench.Admin.CreateTopics([Wish()], 5_000));

    private void Restart(NodeId node)
    {
        _bench.Crash(node, CrashKind.Process);
        _bench.World.Restart(node);
        _bench.Until(() => _bench.IsReady);
    }

    private void Write(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _bench.SendAll(Tiered, 1, valueBytes: ValueBytes);
        }
        _bench.World.RunForMs(5_000);
    }

    /// <summary>Does what a DeleteRecords request does first.</summary>
    private sealed class Deletion(TierLeader leader) : IWork
    {
        public void Run(long token) => _ = leader.DeleteBelow(new Offset(20), Instant.Never);
    }
}
