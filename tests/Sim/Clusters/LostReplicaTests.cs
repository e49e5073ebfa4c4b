using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Placement;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// One broker finds a log damaged when it opens it, although its log directory works. Others lead if they
/// have the records; if not, the log is waited for.
/// </summary>
public sealed class LostReplicaTests : IOracle
{
    private const int SoonMs = 5_000;
    private const int Records = 5;

    private static readonly TopicPartition Partition = new("t", 0);

    private readonly List<(NodeId Node, ReplicaLost Told)> _told = [];
    private readonly List<(NodeId Node, string Reason)> _refused = [];
    private ClusterBench _bench = null!;

    public LostReplicaTests() => Begin("data");

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(1, 3_000)]
    [InlineData(2, 3_000)]
    [InlineData(3, 3_000)]
    public void Others_lead_when_all_start_together(int hit, int othersLaterMs)
    {
        Create(replicas: 3, minInSync: 2);
        _bench.Ids.ToList().ForEach(id => _bench.Crash(id, CrashKind.Process));
        Damage(new NodeId(hit));

        _bench.World.Restart(new NodeId(hit));
        _bench.World.RunForMs(othersLaterMs);
        foreach (var id in _bench.Ids.Where(id => id.Value != hit))
        {
            _bench.World.Restart(id);
            _bench.World.RunForMs(othersLaterMs);
        }
        _bench.Until(() => _bench.IsReady);

        IsServed(but: new NodeId(hit));
    }

    [Fact]
    public void An_eligible_replica_leads_when_the_only_one_in_sync_is_damaged()
    {
        Create(replicas: 3, minInSync: 2);
        var hit = Image.Leader;
        var others = _bench.Ids.Where(id => id != hit).ToList();
        others.ForEach(id => _bench.Crash(id, CrashKind.Process));
        _bench.World.RunForMs(1_000);
        _bench.Crash(hit, CrashKind.Process);
        Damage(hit);
        _bench.World.Restart(hit);
        _bench.World.RunForMs(12_000);
        others.ForEach(_bench.World.Restart);
        _bench.Until(() => _bench.IsReady);

        IsServed(but: hit);
    }

    /// <summary>As its broker says; also where the rest is too little to commit without it.</summary>
    [Theory]
    [InlineData(3, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void It_is_copied_anew_and_its_files_are_kept_until_then(int replicas, bool isLeader)
    {
        Create(replicas, minInSync: 2);
        var hit = isLeader ? Image.Leader : new NodeId(Image.Replicas.First(id => id != Image.Leader.Value));

        Restart(hit, isDamaged: true);

        _bench.Until(() => HasStray(hit));
        Assert.DoesNotContain(hit.Value, Image.Isr);
        _bench.Until(() => !HasStray(hit));
        Assert.Equal(new Offset(Records), LogOf(hit).EndOffset);
        _bench.Until(() => Image.Isr.Count == replicas, 100);
        _bench.SendAll(Partition, 1);
    }

    /// <summary>The files have good copies of records that the leader cannot read.</summary>
    [Fact]
    public void It_stays_as_it_is_while_the_leader_is_damaged_too()
    {
        Create(replicas: 2, minInSync: 1);
        var hit = new NodeId(Image.Replicas.First(id => id != Image.Leader.Value));
        _bench.World.Node(Image.Leader).Disks[0].FlipBit("t-0/00000000000000000000.log", 900_000);
        _bench.World.RunForMs(30_000);

        Restart(hit, isDamaged: true);
        _bench.World.RunForMs(30_000);

        Assert.False(HasStray(hit));
        Assert.Equal((hit, new ReplicaLost(Partition, "data", "t-0")), Assert.Single(_told));
    }

    [Fact]
    public void What_nobody_else_has_is_waited_for()
    {
        Create(replicas: 1, minInSync: 1);
        var hit = Image.Leader;
        Restart(hit, isDamaged: true);
        _bench.World.RunForMs(SoonMs);
        Assert.Equal(NodeId.None, Image.Leader);

        Rename(hit, "t-0", "kept");
        Restart(hit);
        _bench.World.RunForMs(SoonMs);
        Assert.Equal(NodeId.None, Image.Leader);
        Assert.True(LogOf(hit).IsOffline);
        Assert.DoesNotContain("t-0/partition.metadata", _bench.World.Node(hit).Disks[0].FilePaths());

        Rename(hit, "kept", "t-0");
        _bench.Crash(hit, CrashKind.Process);
        Damage(hit);    // the same bit again: it is mended
        _bench.World.Restart(hit);
        _bench.Until(() => _bench.IsReady && Image.Leader == hit);
        Assert.Equal(new Offset(Records), LogOf(hit).EndOffset);
        _bench.SendAll(Partition, 1);
    }

    [Theory]
    [InlineData("data")]
    [InlineData("data,more")]
    [InlineData("more,data")]
    public void It_begins_anew_when_its_records_are_given_up(string logDirs)
    {
        Begin(logDirs);
        Create(replicas: 1, minInSync: 1);
        var hit = Image.Leader;
        Restart(hit, isDamaged: true);
        _bench.World.RunForMs(SoonMs);

        Assert.Equal(ErrorCode.None, _bench.ElectUncleanly(Partition));
        _bench.SendAll(Partition, 1);
        Assert.Equal((hit, new Offset(1)), (Image.Leader, LogOf(hit).EndOffset));
        Assert.True(HasStray(hit));
        Restart(hit);
        _bench.Until(() => Image.Leader == hit);
        Assert.Equal(new Offset(1), LogOf(hit).EndOffset);
    }

    /// <summary>Whatever becomes of its topic, until the next start.</summary>
    [Fact]
    public void It_is_examined_once_and_told_once()
    {
        Create(replicas: 3, minInSync: 2);
        var hit = _bench.Others[0];
        _bench.Ids.Where(id => id != hit).ToList().ForEach(Damage);    // so that no copy can replace it
        _bench.World.RunForMs(30_000);
        var messages = new MessageLog();
        _bench.World.Trace.AddMessageWatcher(messages);
        Restart(hit, isDamaged: true);
        _bench.World.RunForMs(SoonMs);
        messages.Sent.Clear();
        _bench.World.RunForMs(10_000);
        var asked = messages.Sent.Where(one => one.From == hit && one.Api == ApiKey.Envelope);
        Assert.InRange(asked.Count(), 1, 10);    // heartbeats
        var end = _bench.Node(hit).Metadata.Image.AppliedEnd;
        for (var i = 0; i < 3; i++)
        {
            AlterConfigOp[] change = [new("retention.ms", $"{3_600_000 + i}")];
            _bench.Run(() => _bench.Admin.AlterConfigs(ConfigResourceKind.Topic, "t", change, 5_000));
            _bench.World.RunForMs(SoonMs);
        }

        Assert.True(_bench.Node(hit).Metadata.Image.AppliedEnd > end);
        Assert.Equal(hit, Assert.Single(_refused).Node);
        Assert.Equal(hit, Assert.Single(_told).Node);
    }

    void IOracle.OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is ReplicaLost lost)
        {
            _told.Add((node, lost));
        }
        else if (happened is LogWentOffline log)
        {
            _refused.Add((node, log.Reason));
        }
    }

    private PartitionImage Image =>
        _bench.Node(_bench.Running).Metadata.Image.Topic("t")!.Partitions[0];

    private PartitionLog LogOf(NodeId node) => _bench.Node(node).Partitions.Find("t", 0)!.Log;

    private bool HasStray(NodeId node) => _bench.World.Node(node).Disks
        .SelectMany(static disk => disk.FilePaths())
        .Any(static path => path.StartsWith("t-0.", StringComparison.Ordinal) && path.Contains("-stray/"));

    private void Begin(string logDirs)
    {
        _bench = new ClusterBench(seed: 5, count: 3, logDirs);
        _bench.World.Trace.AddOracle(this);
    }

    private void Create(int replicas, int minInSync)
    {
        var topic = new NewTopic("t", 1, (short)replicas)
        {
            Configs = [new("min.insync.replicas", $"{minInSync}"), new("durability", "fsync")],
        };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
        for (var i = 0; i < Records; i++)
        {
            _bench.SendAll(Partition, 1);    // a batch each
        }
    }

    private void IsServed(NodeId but)
    {
        _bench.World.RunForMs(SoonMs);
        Assert.Equal(but, Assert.Single(_refused).Node);
        Assert.True(Image.Leader != but && Image.Leader != NodeId.None);
        _bench.SendAll(Partition, 1);
        Assert.Equal(new Offset(Records + 1), LogOf(Image.Leader).EndOffset);
    }

    /// <summary>One bit in the first batch; others follow it.</summary>
    private void Damage(NodeId node) => Assert.Contains(
        _bench.World.Node(node).Disks,
        static disk => disk.FlipBit("t-0/00000000000000000000.log", 100_000) is not null);

    private void Restart(NodeId node, bool isDamaged = false)
    {
        _bench.Crash(node, CrashKind.Process);
        if (isDamaged)
        {
            Damage(node);
        }
        _bench.World.Restart(node);
        _bench.Until(() => _bench.IsReady);
    }

    /// <summary>Renames a path directly on the node's disk, as an operator would.</summary>
    private void Rename(NodeId node, string from, string to)
    {
        var disk = _bench.World.Node(node).Shard!.Disks[0];
        var renamed = disk.Rename(from, to);
        _bench.Until(() => renamed.IsCompleted);
        var synced = disk.SyncDirectory("");
        _bench.Until(() => synced.IsCompleted);
        Assert.True(renamed.Result.IsOk && synced.Result.IsOk);
    }
}
