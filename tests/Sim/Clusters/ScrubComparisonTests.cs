using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Serving;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A scrub finds the differences that no checksum shows, and a majority corrects them.</summary>
public sealed class ScrubComparisonTests
{
    private const int KeyCount = 30;

    private static readonly TopicPartition Prices = new("prices", 0);
    private static readonly NodeId Hit = new(2);

    private readonly ClusterBench _bench = new(seed: 1, count: 3, settings: ["log.cleaner.backoff.ms=500"]);

    [Fact]
    public void Replicas_that_have_compacted_differently_are_equal()
    {
        Create([1, 2, 3], ratio: "0.01");
        AlterConfigOp[] off = [new("log.cleaner.min.compaction.lag.ms", "3600000")];
        _bench.Run(() => _bench.Admin.AlterConfigs(ConfigResourceKind.Broker, $"{Hit}", off, 5_000));
        Write(rounds: 3);
        _bench.Until(() => SizeOf(new NodeId(1)) < SizeOf(Hit) / 2);

        Assert.Empty(Scrub());
    }

    [Fact]
    public void A_lost_segment_of_a_compacted_log_is_copied_again()
    {
        Create([2, 1, 3]);
        Write(rounds: 1);
        var size = SizeOf(Hit);
        LoseSegment(Hit, 1);
        Assert.InRange(SizeOf(Hit), 1, size - 1);

        var reports = Scrub();

        Assert.All(reports, static it => Assert.True(it.IsRepaired, it.Words));
        Assert.Contains(reports, static it => it.Words.Contains("brokers 1,3 and 2 differ"));
        Assert.Equal(SizeOf(new NodeId(1)), SizeOf(Hit));
        Assert.Empty(Scrub());
    }

    /// <summary>The other replica's whole log is smaller than the rest of the damaged segment.</summary>
    [Fact]
    public void A_damaged_replica_is_copied_again_if_the_compacted_log_of_the_other_ends_first()
    {
        var topic = new NewTopic(Prices.Topic)
        {
            Assignment = [[1, 2]],
            Configs = [new("cleanup.policy", "compact"), new("min.insync.replicas", "1")],
        };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
        _bench.Run(
            () => _bench.Admin.AlterConfigs(
                ConfigResourceKind.Broker, "1", [new("log.roll.ms", "1000")], 5_000));
        Write(rounds: 3);
        _bench.Until(() => SizeOf(new NodeId(1)) < SizeOf(Hit) * 2 / 3);
        _bench.World.Node(Hit).Disks[0].FlipBit(SegmentOf(Hit, 0), 5_000);

        Assert.Contains(Scrub(), static it => it is { Broker: 2, IsRepaired: true });

        Assert.Empty(Scrub());
    }

    [Fact]
    public void Two_replicas_that_differ_fail_the_health_and_stay_as_they_are()
    {
        Create([1, 2]);
        Write(rounds: 1);
        LoseSegment(Hit, 1);
        var sizes = (SizeOf(new NodeId(1)), SizeOf(Hit));

        Assert.Equal([false, false], Scrub().Select(static it => it.IsRepaired));

        Assert.Equal(sizes, (SizeOf(new NodeId(1)), SizeOf(Hit)));
        var check = _bench.Run(() => HealthCheck.Run(new ClusterQueries(_bench.Cluster)));
        Assert.Contains(check.Problems, static it => it.Kind == NodeTrouble.ReplicasDiffer);
    }

    [Fact]
    public void A_majority_that_lacks_records_does_not_overwrite_their_last_copy()
    {
        Create([1, 2, 3]);
        Write(rounds: 1);
        var size = SizeOf(new NodeId(1));
        LoseSegment(Hit, 1);
        LoseSegment(new NodeId(3), 1);

        Assert.Contains(Scrub(), static it => !it.IsRepaired);

        Assert.Equal(size, SizeOf(new NodeId(1)));
    }

    [Fact]
    public void A_lost_first_segment_is_not_taken_for_retention()
    {
        Create([2, 1, 3], policy: "delete");
        Write(rounds: 1);
        var size = SizeOf(Hit);

        LoseSegment(Hit, 0);

        Assert.All(_bench.Ids, id => Assert.Equal(size, SizeOf(id)));
    }

    [Fact]
    public void An_only_replica_reports_its_lost_first_segment()
    {
        Create([2], policy: "delete");
        Write(rounds: 1);

        LoseSegment(Hit, 0);

        Assert.NotNull(_bench.Node(Hit).Metadata.Image.Topic(Prices.Topic)!.Partitions[0].Loss);
    }

    [Fact]
    public void An_emptied_segment_is_copied_again()
    {
        Create([2, 1, 3], policy: "delete");
        Write(rounds: 1);
        var size = SizeOf(Hit);
        LoseSegment(Hit, 0, rest: []);

        Assert.All(Scrub(), static it => Assert.True(it.IsRepaired, it.Words));

        Assert.Equal(size, SizeOf(Hit));
    }

    [Fact]
    public void A_segment_that_is_deleted_under_a_running_broker_is_copied_again()
    {
        Create([2, 1, 3], policy: "delete");
        Write(rounds: 1);
        var (disk, path) = (_bench.World.Node(Hit).Disks[0], SegmentOf(Hit, ^1));
        disk.Tree.FindDirectory("prices-0")!.Live.Remove(Path.GetFileName(path));

        Assert.Contains(Scrub(), static it => it.IsRepaired && it.Words.Contains(" is missing"));

        Assert.Equal(SizeOf(new NodeId(1)), SizeOf(Hit));
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("compact")]
    public void Followers_that_begin_above_their_leader_are_copied_again_one_at_a_time(string policy)
    {
        Create([1, 2, 3], policy: policy);
        Write(rounds: 1);
        LogOf(Hit).AdvanceStart(new Offset(20));
        LogOf(new NodeId(3)).AdvanceStart(new Offset(25));

        var reports = Scrub();

        Assert.Contains(reports, static it => it.Words.Contains("begins at offset 20 on broker 2"));
        _bench.Until(() =>
        {
            Assert.InRange(
                _bench.Node(Hit).Metadata.Image.Topic(Prices.Topic)!.Partitions[0].Isr.Count, 2, 3);
            return _bench.Ids.All(id => _bench.Node(id).Partitions.Find(Prices.Topic, 0)?.Log
                is { StartOffset.Value: 0, EndOffset.Value: KeyCount });
        });
    }

    [Theory]
    [InlineData("retention.ms", "1000")]
    [InlineData("retention.bytes", "10000")]
    public void A_follower_whose_retention_is_ahead_raises_no_alarm(string name, string value)
    {
        Create([1, 2, 3], policy: "delete");
        Write(rounds: 1);
        _bench.Run(
            () =>
                _bench.Admin.AlterConfigs(ConfigResourceKind.Topic, Prices.Topic, [new(name, value)], 5_000));
        _bench.World.RunForMs(1_000);
        LogOf(Hit).AdvanceStart(new Offset(20));

        Assert.Empty(Scrub());
    }

    private PartitionLog LogOf(NodeId node) => _bench.Node(node).Partitions.Find(Prices.Topic, 0)!.Log;

    private void Create(int[] replicas, string ratio = "1", string policy = "compact")
    {
        var topic = new NewTopic(Prices.Topic)
        {
            Assignment = [replicas],
            Configs = [new("cleanup.policy", policy), new("segment.ms", "1000"),
                new("min.cleanable.dirty.ratio", ratio)],
        };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
    }

    private void Write(int rounds)
    {
        var producer = new Producer(_bench.Cluster, new() { LingerMs = 0 });
        _bench.Run(() => producer.Prepare(Prices.Topic, _bench.World.Now.PlusMs(10_000)));
        for (var i = 0; i < rounds * KeyCount; i++)
        {
            _bench.Send(producer, new(Prices.Topic, new[] { (byte)(i % KeyCount) }, new byte[1_000]));
            _bench.World.RunForMs(200);
        }
    }

    private string SegmentOf(NodeId node, Index index) => _bench.World.Node(node).Disks[0].FilePaths()
        .Where(static it => it.StartsWith("prices-0/", StringComparison.Ordinal))
        .Where(static it => it.EndsWith(".log", StringComparison.Ordinal)).ElementAt(index);

    private void LoseSegment(NodeId node, int index, byte[]? rest = null)
    {
        _bench.Crash(node, CrashKind.Process);
        _bench.World.Node(node).Disks[0].Tamper(SegmentOf(node, index), rest);
        _bench.World.Restart(node);
        _bench.Until(() => _bench.IsReady);
        _bench.World.RunForMs(3_000);
    }

    private long SizeOf(NodeId node) => _bench.Node(node).Partitions.Find(Prices.Topic, 0)!.Log.SizeBytes;

    private List<ScrubReport> Scrub() =>
        _bench.Run(() => new ClusterScrub(Prices.Topic, null, 0).Run(new ClusterQueries(_bench.Cluster)));
}
