using System;
using System.Linq;
using System.Text;
using Testbed.Log;
using Testbed.Node.Serving;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A starting node believes neither a damaged checkpoint nor a damaged journal.</summary>
public sealed class SmallFileTests
{
    private const string Starts = OffsetCheckpoint.LogStartFile;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_wrong_log_start_offset_deletes_nothing_and_shows_as_a_repair(int nodeCount)
    {
        var cluster = new BusyCluster(nodeCount);
        cluster.Stop(isPowerCut: false);
        var text = Encoding.UTF8.GetString(cluster.Disk.Contents(Starts)!);
        var flipped = text.Replace("t 0 2", "t 0 6", StringComparison.Ordinal);
        cluster.Harm(Starts, Encoding.UTF8.GetBytes(flipped));

        cluster.Start();

        Assert.Empty(cluster.Differences(cluster.Bench.Ids));
        var health = cluster.Bench.Health();
        Assert.Empty(health.Problems);
        Assert.Contains(Starts, Assert.Single(health.Warnings).Words, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_does_not_start_if_the_log_start_offsets_and_their_copy_are_emptied()
    {
        var cluster = new BusyCluster(nodeCount: 1);
        cluster.Stop(isPowerCut: false);
        cluster.Harm(Starts, []);
        cluster.Harm(Starts + OffsetCheckpointFile.CopySuffix, []);

        cluster.Start();

        Assert.Contains(Starts, Assert.Single(cluster.Bench.Refusals!), StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_start_offset_that_Kafka_has_written_counts_more_than_the_copy()
    {
        var cluster = new BusyCluster(nodeCount: 1);
        cluster.Stop(isPowerCut: false);
        cluster.Harm(Starts, "0\n1\nt 0 3\n"u8.ToArray());

        cluster.Start();

        var log = cluster.Bench.Node(BusyCluster.Harmed).Partitions.Find(BusyCluster.Topic, 0)!.Log;
        Assert.Equal(3, log.StartOffset.Value);
        Assert.Empty(cluster.Bench.Health().Warnings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_damaged_journal_is_reported_even_if_the_power_fails_again(bool isMissing)
    {
        var cluster = new BusyCluster(nodeCount: 1);
        var bench = cluster.Bench;
        cluster.Stop(isPowerCut: true);
        var journal = cluster.Disk.Contents(SyncJournal.FileName)!;
        journal.AsSpan(JournalContents.HeaderBytes).Clear();
        cluster.Harm(SyncJournal.FileName, isMissing ? null : journal);

        bench.World.Restart(BusyCluster.Harmed);
        bench.Until(() => bench.World.Trace.Marks.ContainsKey("journal-damaged"));
        bench.Until(() => cluster.Disk.Contents(SyncJournal.FileName) is null or []);
        bench.Crash(BusyCluster.Harmed, CrashKind.PowerCut);
        cluster.Start();

        Assert.NotEmpty(cluster.Differences(bench.Ids));
        var image = bench.Node(BusyCluster.Harmed).Metadata.Image.Topic(BusyCluster.Topic)!;
        Assert.All(image.Partitions, static it => Assert.NotNull(it.Loss));
        Assert.Contains(cluster.Bench.Health().Problems, static it => it.Kind == NodeTrouble.PossibleLoss);
    }

    [Fact]
    public void A_lone_replica_reports_a_last_segment_that_has_gone_from_under_the_journal()
    {
        var cluster = new BusyCluster(nodeCount: 1);
        cluster.Stop(isPowerCut: true);
        cluster.Disk.Kept.Replace([]);
        cluster.Harm(NodeFile.AllOn(cluster.Disk).Last(static it => it.Kind == "t-/.log").Path, []);

        cluster.Start();

        Assert.NotEmpty(cluster.Differences(cluster.Bench.Ids));
        Assert.Contains(cluster.Bench.Health().Problems, static it => it.Kind == NodeTrouble.PossibleLoss);
    }

    [Fact]
    public void A_power_cut_alone_gives_no_report()
    {
        var cluster = new BusyCluster(nodeCount: 3);
        cluster.Stop(isPowerCut: true);

        cluster.Start();

        Assert.Empty(cluster.Differences(cluster.Bench.Ids));
        var health = cluster.Bench.Health();
        Assert.Empty(health.Problems.Concat(health.Warnings));
    }
}
