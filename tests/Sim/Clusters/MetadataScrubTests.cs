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

/// <summary>A running node replaces a damaged metadata log from its memory, also as the only node.</summary>
public sealed class MetadataScrubTests
{
    private const string Segment = "__cluster_metadata-0/00000000000000000000.log";
    private const string Snapshots = "metadata.log.max.record.bytes.between.snapshots=1000";

    private static readonly TopicPartition Orders = new("orders", 0);
    private static readonly NodeId First = new(1);

    private ClusterBench _bench = null!;

    private SimDisk Disk => _bench.World.Node(First).Disks[0];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_scrub_heals_a_damaged_segment_and_the_health_warns_also_after_a_restart(int count)
    {
        Start(count);
        Assert.Empty(Scrub());
        Disk.FlipBit(Segment, 300_000);

        var report = Assert.Single(Scrub());

        Assert.True(report is { IsRepaired: true, Broker: 1 }, report.Words);
        Assert.Contains(Segment, report.Words);
        Assert.Empty(Scrub());
        Restart(CrashKind.PowerCut);
        var check = _bench.Run(() => HealthCheck.Run(new ClusterQueries(_bench.Cluster)));
        Assert.DoesNotContain(check.Problems, static it => it.Kind == NodeTrouble.Repaired);
        Assert.Contains(Segment, Assert.Single(check.Warnings).Words);
    }

    [Theory]
    [InlineData(".checkpoint", true)]
    [InlineData(".checkpoint", false)]
    [InlineData(".log", false)]
    public void A_scrub_heals_the_newest_file_of_a_log_with_snapshots(string suffix, bool isDeleted)
    {
        Start(1, Snapshots);
        var path = Disk.FilePaths().Last(it =>
            it.StartsWith("__cluster_metadata-0/", StringComparison.Ordinal)
            && it.EndsWith(suffix, StringComparison.Ordinal));
        if (isDeleted)
        {
            Disk.Tree.FindDirectory(DiskTree.ParentOf(path))!.Live.Remove(DiskTree.NameOf(path));
        }
        else
        {
            Disk.FlipBit(path, 500_000);
        }

        Assert.True(Assert.Single(Scrub()).IsRepaired);

        Restart(CrashKind.PowerCut);
    }

    [Fact]
    public void A_snapshot_with_nothing_new_is_written_again()
    {
        Start(1);
        Disk.FlipBit(Segment, 300_000);
        Scrub();
        var snapshot = Disk.FlipBit(".checkpoint", 500_000)!;

        Assert.True(Assert.Single(Scrub()).IsRepaired);

        Assert.NotNull(Disk.Contents(snapshot));
        Restart(CrashKind.PowerCut);
    }

    [Fact]
    public void A_clean_stop_heals_damage_that_nothing_has_found()
    {
        Start(1);
        Disk.FlipBit(Segment, 300_000);

        _bench.Stop(First);

        _bench.Until(() => Disk.Contents(".kafka_cleanshutdown") is not null);
        Restart(CrashKind.Process);
        Assert.Equal([new("metadata", 1)], _bench.Node(First).Directories[0].Repairs.Counts);
    }

    [Fact]
    public void The_background_check_heals_while_the_metadata_changes()
    {
        Start(3, "log.scrub.interval.ms=5000");
        foreach (var id in _bench.Ids)
        {
            _bench.World.Node(id).Disks[0].FlipBit(Segment, 300_000);
        }

        var end = _bench.World.Now.PlusMs(7_000);
        for (var i = 0; _bench.World.Now < end; i++)
        {
            _bench.Run(() => _bench.Admin.AlterConfigs(
                ConfigResourceKind.Topic, Orders.Topic, [new("retention.ms", $"{1_000_000 + i}")], 5_000));
        }

        Assert.All(_bench.Ids, id => Assert.Null(_bench.World.Node(id).Disks[0].Contents(Segment)));
        Restart(CrashKind.PowerCut);
    }

    [Fact]
    public void Damage_fails_the_health_while_a_full_disk_prevents_its_repair()
    {
        Start(1, $"log.dir.reserve.bytes={4 << 20}");
        Disk.Volume.Crowd(100_000);
        _bench.World.RunForMs(10_000);
        Disk.FlipBit(Segment, 300_000);

        Assert.Contains(Scrub(), static it => it.IsOpen && it.Words.Contains(Segment));

        Assert.Contains(Problems(), static it => it.Kind == NodeTrouble.DamagedFile);
        Disk.Volume.Uncrowd();
        _bench.World.RunForMs(60_000);
        Assert.Empty(Problems());
        Restart(CrashKind.PowerCut);
    }

    private void Start(int count, params string[] settings)
    {
        _bench = new(seed: 1, count, settings: settings);
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic(Orders.Topic, 20, (short)count)], 5_000));
        _bench.SendAll(Orders, 3);
        _bench.World.RunForMs(1_000);
    }

    private void Restart(CrashKind kind)
    {
        _bench.Crash(First, kind);
        _bench.World.Restart(First);
        _bench.Until(() => _bench.IsReady);
        Assert.DoesNotContain(Disk.FilePaths(), static it => it.EndsWith(".torn", StringComparison.Ordinal));
        Assert.Equal(3, _bench.Node(First).Partitions.Find(Orders.Topic, 0)!.Log.EndOffset.Value);
        Problems();    // ends the client's connection from before a power cut
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("later", 1, 1)], 5_000));
        _bench.Until(() => _bench.Node(First).Metadata.Image.Topic("later") is not null);
    }

    private List<ClusterProblem> Problems() =>
        _bench.Run(() => HealthCheck.Run(new ClusterQueries(_bench.Cluster))).Problems;

    private List<ScrubReport> Scrub() =>
        _bench.Run(() => new ClusterScrub(null, null, 0).Run(new ClusterQueries(_bench.Cluster)));
}
