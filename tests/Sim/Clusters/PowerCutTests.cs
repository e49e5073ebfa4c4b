using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>All replicas of a partition go down together, and return with what their disks have.</summary>
public sealed class PowerCutTests
{
    private const int Count = 100;
    private const string Segment = "t-0/00000000000000000000.log";
    private static readonly TopicPartition One = new("t", 0);

    private ClusterBench _bench = null!;

    private PartitionImage Image =>
        _bench.Node(_bench.Running).Metadata.Image.Topic(One.Topic)!.Partitions[0];

    private long End => _bench.Node(Image.Leader).Partitions.Find(One.Topic, 0)!.Log.EndOffset.Value;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_longest_log_is_elected_and_reported_until_an_operator_accepts_that(bool hasElr)
    {
        var replicas = Begin("replicated", hasElr: hasElr);
        CutPower(keeping: replicas[2]);

        Start(_bench.Ids);

        Assert.Equal((replicas[2], Count), (Image.Leader, End));
        Assert.StartsWith("t-0 may have lost acknowledged records from offset 100 on", Losses().Single());
        _bench.Ids.ToList().ForEach(id => _bench.Crash(id, CrashKind.Process));
        Start(_bench.Ids);
        Assert.Single(Losses());
        Assert.Single(_bench.Run(() => LossAcceptance.Run(new(_bench.Cluster), static _ => true)));
        _bench.World.RunForMs(1_000);
        Assert.Empty(Losses());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_absent_replica_that_may_have_more_is_awaited(bool hasElr)
    {
        var replicas = Begin("replicated", hasElr: hasElr);
        CutPower(keeping: replicas[2]);

        Start(replicas[..2]);
        Assert.Equal(NodeId.None, Image.Leader);
        Assert.Contains(
            _bench.Health().Problems,
            static it => it.Fix.Contains("leader-election --election-type unclean"));

        Start(replicas[2..]);
        Assert.Equal(Count, End);
    }

    [Fact]
    public void An_operator_can_end_the_wait_and_gets_the_longest_log_that_is_left()
    {
        var replicas = Begin("replicated");
        CutPower(keeping: replicas[1]);
        Start(replicas[..2]);

        Assert.Equal(ErrorCode.None, _bench.ElectUncleanly(One));
        _bench.World.RunForMs(1_000);

        Assert.Equal((replicas[1], Count), (Image.Leader, End));
        Assert.Contains("because an unclean election", Losses().Single());
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(3, 3, true)]
    [InlineData(3, 3, false)]
    [InlineData(3, 2, true)]
    [InlineData(3, 2, false)]
    public void A_topic_that_syncs_returns_without_a_report(int nodeCount, int returningCount, bool hasElr)
    {
        var replicas = Begin("fsync", nodeCount, hasElr);
        CutPower();

        Start(replicas[^returningCount..]);

        Assert.Equal(Count, End);
        Assert.False(Image.IsRecovering);
        Assert.Empty(Losses());
    }

    [Fact]
    public void A_disk_that_has_ignored_its_syncs_does_not_truncate_the_others()
    {
        var replicas = Begin("fsync");
        CutPower();
        DiskOf(replicas[0]).Tamper(Segment, []);

        Start(replicas[..2], forMs: 5_000);
        Start(replicas[2..]);

        Assert.Equal(Count, End);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_kill_is_no_loss(int nodeCount)
    {
        Begin("replicated", nodeCount);
        _bench.Ids.ToList().ForEach(id => _bench.Crash(id, CrashKind.Process));

        Start(_bench.Ids);

        Assert.Equal(Count, End);
        Assert.Empty(Losses());
    }

    [Fact]
    public void A_log_that_is_cut_after_a_kill_does_not_truncate_the_others()
    {
        var replicas = Begin("replicated", nodeCount: 5, replicaCount: 2, minInSync: 1);
        _bench.Crash(replicas[1], CrashKind.Process);
        _bench.Until(() => Image.Isr.Count == 1);
        _bench.Crash(replicas[0], CrashKind.Process);
        DiskOf(replicas[0]).Tamper(Segment, DiskOf(replicas[0]).Contents(Segment)![..^1]);

        Start(replicas[..1]);
        Start(replicas[1..]);

        Assert.Equal((replicas[1], Count), (Image.Leader, End));
    }

    [Fact]
    public void A_single_node_reports_its_loss_even_if_the_power_fails_again_during_its_start()
    {
        for (var ms = 0; ms < 200; ms += 10)
        {
            Begin("replicated", nodeCount: 1);
            CutPower();
            _bench.World.Restart(_bench.Ids[0]);
            _bench.World.RunForMs(ms);
            _bench.Crash(_bench.Ids[0], CrashKind.PowerCut);

            Start(_bench.Ids, forMs: 1_000);

            Assert.StartsWith("t-0 may have lost acknowledged records from offset 0 on", Losses().Single());
        }
    }

    /// <summary>Each moment after the change must give either all records or a report.</summary>
    [Theory]
    [InlineData("replicated", "fsync")]
    [InlineData("fsync", "replicated")]
    public void A_change_of_the_durability_hides_no_loss(string before, string after)
    {
        var reportCounts = new SortedSet<int>();
        for (var ms = 0; ms < 60; ms += 2)
        {
            Begin(before, nodeCount: 1);
            var change = new AlterConfigOp("durability", after);
            _bench.Do(() => _ = _bench.Admin.AlterConfigs(ConfigResourceKind.Topic, "t", [change], 5_000));
            var producer = new Producer(_bench.Cluster, new() { LingerMs = 0 });
            var acknowledgedEnd = (long)Count;
            _bench.Do(() => _ = Write());
            _bench.World.RunForMs(ms);
            CutPower();
            var owedEnd = acknowledgedEnd;

            Start(_bench.Ids, forMs: 1_000);

            Assert.True(Losses().Count > 0 || KeptEnd() >= owedEnd, $"after {ms} ms");
            reportCounts.Add(Losses().Count);

            async EngineTask Write()
            {
                while (await producer.Send(new(One.Topic, null, new byte[10])) is { IsStored: true } stored
                    && _bench.IsReady && stored.Offset.Value < 2 * Count)
                {
                    acknowledgedEnd = stored.Offset.Value + 1;
                }
            }
        }
        Assert.Equal([0, 1], reportCounts);

        long KeptEnd() => _bench.Node(Image.Leader).Partitions.Find("t", 0)!.Leading!.EpochStart.Value;
    }

    [Fact]
    public void An_unclean_election_by_the_setting_takes_the_longest_live_log()
    {
        var replicas = Begin("fsync", nodeCount: 7, replicaCount: 3, minInSync: 1, isUnclean: true);
        foreach (var follower in replicas[1..])
        {
            _bench.Crash(follower, CrashKind.Process);
            _bench.Until(() => !Image.Isr.Contains(follower.Value));
            _bench.SendAll(One, 1);
            _bench.Separate(replicas[0], follower);
        }
        Start(replicas[1..]);

        _bench.Crash(replicas[0], CrashKind.Process);
        _bench.Until(() => Image.Leader != replicas[0] && Image.Leader != NodeId.None);
        _bench.World.RunForMs(1_000);

        Assert.Equal((replicas[2], Count + 1), (Image.Leader, End));
        Assert.Contains("because an unclean election", Losses().Single());
    }

    /// <summary>Writes the records, and returns the replicas with the leader first.</summary>
    private NodeId[] Begin(
        string durability,
        int nodeCount = 3,
        bool hasElr = true,
        int? replicaCount = null,
        int minInSync = 2,
        bool isUnclean = false)
    {
        _bench = new(seed: 5, nodeCount);
        if (!hasElr)
        {
            FeatureUpdate off = new(Features.EligibleLeaderReplicas, 0, FeatureUpdateKind.SafeDowngrade);
            Assert.True(_bench.Run(() => _bench.Admin.Features.Update([off], 5_000)).IsOk);
        }
        var topic = new NewTopic(One.Topic, 1, (short)(replicaCount ?? nodeCount))
        {
            Configs =
            [
                new("durability", durability), new("min.insync.replicas", $"{minInSync}"),
                new("unclean.leader.election.enable", isUnclean ? "true" : "false"),
            ],
        };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
        _bench.World.RunForMs(1_000);
        _bench.SendAll(One, Count);
        _bench.World.RunForMs(100);
        return [.. Image.Replicas.Select(static id => new NodeId(id))];
    }

    /// <summary>The kernel of one node has written its cache. The others keep only synced records.</summary>
    private void CutPower(NodeId? keeping = null)
    {
        foreach (var id in _bench.Ids)
        {
            var (disk, synced) = (DiskOf(id), (int)DiskOf(id).DurableLength(Segment));
            var kept = disk.Contents(Segment)![..(id == keeping ? ^0 : synced)];
            _bench.Crash(id, CrashKind.PowerCut);
            disk.Tamper(Segment, kept);
        }
    }

    private void Start(IEnumerable<NodeId> nodes, long forMs = 30_000)
    {
        nodes.ToList().ForEach(id => _bench.World.Restart(id));
        _bench.World.RunForMs(forMs);
        Assert.Null(_bench.World.Violation);
    }

    private SimDisk DiskOf(NodeId id) => _bench.World.Node(id).Disks[0];

    private List<string> Losses()
    {
        var problems = _bench.Health().Problems;
        Assert.DoesNotContain(problems, static it => it.IsUnknown);
        return [.. problems.Where(static it => it.Kind == NodeTrouble.PossibleLoss).Select(it => it.Words)];
    }
}
