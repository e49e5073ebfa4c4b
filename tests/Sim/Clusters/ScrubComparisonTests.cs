using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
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

    private SimDisk Disk => _bench.World.Node(Hit).Disks[0];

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
        LoseSegment();
        Assert.InRange(SizeOf(Hit), 1, size - 1);

        var reports = Scrub();

        Assert.All(reports, static it => Assert.True(it.IsRepaired, it.Words));
        Assert.Contains(reports, static it => it.Words.Contains("brokers 1,3 and 2 differ"));
        Assert.Equal(SizeOf(new NodeId(1)), SizeOf(Hit));
        Assert.Empty(Scrub());
    }

    [Fact]
    public void Two_replicas_that_differ_fail_the_health_and_stay_as_they_are()
    {
        Create([1, 2]);
        Write(rounds: 1);
        LoseSegment();
        var sizes = (SizeOf(new NodeId(1)), SizeOf(Hit));

        Assert.Equal([false, false], Scrub().Select(static it => it.IsRepaired));

        Assert.Equal(sizes, (SizeOf(new NodeId(1)), SizeOf(Hit)));
        var check = _bench.Run(() => HealthCheck.Run(new ClusterQueries(_bench.Cluster)));
        Assert.Contains(check.Problems, static it => it.Kind == NodeTrouble.ReplicasDiffer);
    }

    private void Create(int[] replicas, string ratio = "1")
    {
        var topic = new NewTopic(Prices.Topic)
        {
            Assignment = [replicas],
            Configs = [new("cleanup.policy", "compact"), new("segment.ms", "1000"),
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

    private void LoseSegment()
    {
        _bench.Crash(Hit, CrashKind.Process);
        var files = Disk.FilePaths().Where(static it => it.StartsWith("prices-0/", StringComparison.Ordinal));
        var second = files.Where(static it => it.EndsWith(".log", StringComparison.Ordinal)).ElementAt(1);
        Disk.Tamper(second, null);
        _bench.World.Restart(Hit);
        _bench.Until(() => _bench.IsReady);
        _bench.World.RunForMs(3_000);
    }

    private long SizeOf(NodeId node) => _bench.Node(node).Partitions.Find(Prices.Topic, 0)!.Log.SizeBytes;

    private List<ScrubReport> Scrub() =>
        _bench.Run(() => new ClusterScrub(Prices.Topic, null, 0).Run(new ClusterQueries(_bench.Cluster)));
}
