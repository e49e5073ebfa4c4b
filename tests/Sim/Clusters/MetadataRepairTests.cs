using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A node whose metadata log is damaged fetches it again, and votes only afterwards.</summary>
public sealed class MetadataRepairTests
{
    private const string Segment = "__cluster_metadata-0/00000000000000000000.log";

    private static readonly TopicPartition Orders = new("orders", 0);

    private readonly ClusterBench _bench = new(seed: 1, count: 3);

    public MetadataRepairTests()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic(Orders.Topic, 1, 3)], 5_000));
        _bench.SendAll(Orders, 3);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_damaged_voter_starts_with_the_log_of_the_others(bool isLeader)
    {
        var hit = isLeader ? _bench.Controller : _bench.Others[0];

        RestartDamaged(hit);

        _bench.Until(() => HasAside(hit));
        _bench.Until(() => _bench.IsReady && !HasAside(hit));
        Assert.Equal(3, _bench.Node(hit).Partitions.Find(Orders.Topic, 0)!.Log.EndOffset.Value);
        var leader = _bench.Controller;
        _bench.Crash(leader == hit ? _bench.Others[0] : leader, CrashKind.Process);
        _bench.Until(
            () => _bench.Node(hit).Quorum!.LiveLeader is { Value: > 0 } now && (now != leader || now == hit));
    }

    /// <summary>The damaged voter and the leader have committed a topic that the third voter lacks.</summary>
    [Fact]
    public void It_does_not_help_to_elect_a_voter_that_lacks_records()
    {
        var (leader, hit, behind) = (_bench.Controller, _bench.Others[0], _bench.Others[1]);
        _bench.Crash(behind, CrashKind.Process);
        _bench.World.RunForMs(100);    // the client notices its closed connection
        Assert.True(_bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("late", 1, 1)], 5_000)).IsOk);
        RestartDamaged(hit);
        _bench.Until(() => HasAside(hit));

        _bench.Crash(leader, CrashKind.Process);
        _bench.World.Restart(behind);
        _bench.World.RunForMs(20_000);
        _bench.World.Restart(leader);

        _bench.Until(() => _bench.IsReady);
        Assert.All(_bench.Ids, id => Assert.NotNull(_bench.Node(id).Metadata.Image.Topic("late")));
    }

    [Fact]
    public void A_leader_that_cannot_read_its_log_sends_a_snapshot()
    {
        var (leader, behind) = (_bench.Controller, _bench.Others[0]);
        _bench.Crash(behind, CrashKind.Process);
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("late", 50, 1)], 5_000));
        Assert.NotNull(_bench.World.Node(leader).Disks[0].FlipBit(Segment, 900_000));

        _bench.World.Restart(behind);

        _bench.Until(() => _bench.IsReady && _bench.Node(behind).Metadata.Image.Topic("late") is not null);
    }

    [Fact]
    public void Voters_that_are_all_damaged_serve_a_restarted_one_from_memory()
    {
        var hit = _bench.Others[0];
        foreach (var id in _bench.Ids.Where(id => id != hit))
        {
            _bench.World.Node(id).Disks[0].FlipBit(Segment, 300_000);
        }
        _bench.World.RunForMs(30_000);
        var epoch = _bench.Node(_bench.Controller).Quorum!.Epoch.Value;

        RestartDamaged(hit);

        _bench.Until(() => _bench.IsReady);
        Assert.InRange(_bench.Node(hit).Quorum!.Epoch.Value, epoch, epoch + 5);
    }

    private bool HasAside(NodeId node) =>
        _bench.World.Node(node).Disks[0].Contents($"{Segment}.torn") is not null;

    private void RestartDamaged(NodeId node)
    {
        _bench.Crash(node, CrashKind.Process);
        Assert.NotNull(_bench.World.Node(node).Disks[0].FlipBit(Segment, 300_000));
        _bench.World.Restart(node);
    }
}
