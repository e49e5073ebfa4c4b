using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Which brokers <see cref="SickBrokers"/> demotes, given the delays of their disks.</summary>
public sealed class DemotionRuleTests
{
    private const int HeartbeatMs = 2_000;

    private readonly SickBrokers _sick = new(HeartbeatMs, judgesSilentLeaders: true);
    private readonly Dictionary<int, DelayMeter> _disks = [];
    private ControllerBench _bench = null!;

    private int[] Demoted => [.. _sick.Current.Select(static it => it.Broker)];

    [Theory]
    [InlineData(300, 1, true)]
    [InlineData(300, 50, true)]
    [InlineData(300, 100, false)]
    [InlineData(300, 300, false)]
    [InlineData(1_200, 200, true)]
    [InlineData(1_200, 500, false)]
    [InlineData(100, 1, false)]
    public void A_slow_broker_is_demoted_only_beside_much_faster_ones(int ms, int otherMs, bool isDemoted)
    {
        Start(3, [1, 2, 3]);

        Work(20_000, 1, ms, otherMs);

        Assert.Equal(isDemoted ? [2] : [], Demoted);
    }

    [Theory]
    [InlineData(40, true)]
    [InlineData(200, false)]
    [InlineData(0, false)]    // an earlier release tells only the level
    public void The_delays_that_peers_see_are_compared_too(long otherMs, bool isDemoted)
    {
        Start(3, [1, 2, 3]);
        var report = Report(1);
        report.Peers = [View(2, SlownessLevel.Slow, 600), View(3, SlownessLevel.Slight, otherMs)];

        _sick.OnHeartbeat(report, _bench.Image, _bench.Now);

        Assert.Equal(isDemoted ? [2] : [], Demoted);
    }

    [Theory]
    [InlineData(40, false)]
    [InlineData(700, true)]
    public void Only_comparable_delays_keep_a_stalled_controller_from_resigning(int otherMs, bool areSlow)
    {
        Start(3, [1, 2, 3]);

        Work(20_000, 1, otherMs, otherMs);

        Assert.Equal(areSlow, _sick.AreOtherDisksSlow(node: 1, waitMs: 3_000, _bench.Now));
    }

    [Fact]
    public void Several_brokers_are_demoted_and_each_returns_by_itself()
    {
        Start(5, [1, 2, 3], [3, 4, 5]);

        Work(20_000, 300, 300, 1, 1, 1);
        Assert.Equal([1, 2], Demoted);
        Work(20_000, 1, 300, 1, 1, 1);
        Assert.Equal([2], Demoted);
    }

    [Fact]
    public void At_most_half_of_the_brokers_are_demoted()
    {
        Start(5, [1, 4, 5], [2, 4, 5], [3, 4, 5]);
        Work(20_000, 300, 300, 1, 1, 1);

        Work(20_000, 300, 300, 300, 1, 1);

        Assert.Equal([1, 2], Demoted);
    }

    [Fact]
    public void A_partition_keeps_a_replica_that_is_not_demoted()
    {
        Start(5, [1, 2], [3, 4]);

        Work(20_000, 300, 300, 1, 1, 1);

        Assert.Equal([1], Demoted);
    }

    [Fact]
    public void A_much_slower_broker_takes_the_place_of_a_demoted_one()
    {
        Start(3, [1, 2, 3]);
        Work(20_000, 200, 1, 1);
        Assert.Equal([1], Demoted);

        Work(20_000, 200, 1_400, 1);

        Assert.Equal([2], Demoted);
    }

    [Fact]
    public void A_stalled_broker_leaves_an_ISR_before_a_slow_one()
    {
        Start(5, [1, 2, 3]);
        Work(20_000, 300, 1, 1, 1, 1);
        var report = Report(2);
        (report.DiskSlowness, report.DiskDelayMs) = ((sbyte)SlownessLevel.Stalled, DelayMeter.StallMs);

        _sick.OnHeartbeat(report, _bench.Image, _bench.Now);

        Assert.Equal([2, 1], Demoted);
    }

    [Fact]
    public void A_broker_that_has_nothing_to_hand_over_is_not_demoted()
    {
        Start(3, [1], [2, 3]);

        Work(20_000, 300, 1, 1);

        Assert.Empty(Demoted);
    }

    private void Start(int brokers, params int[][] topics)
    {
        _bench = new(brokers);
        foreach (var (index, replicas) in topics.Index())
        {
            _bench.Create($"t{index}", replicas);
        }
    }

    /// <summary>Each second, each broker ends one write with its delay, and sends a heartbeat.</summary>
    private void Work(int durationMs, params int[] delaysMs)
    {
        for (var ms = 0; ms < durationMs; ms += 1_000)
        {
            _bench.Pass(1_000);
            for (var id = 1; id <= delaysMs.Length; id++)
            {
                _disks.TryAdd(id, new());
                _disks[id].Add(delaysMs[id - 1], bytes: 0, _bench.Now);
                var (report, disk) = (Report(id), _disks[id].Rate(waitMs: 0, _bench.Now));
                (report.DiskSlowness, report.DiskDelayMs) = ((sbyte)disk.Level, disk.DelayMs);
                _sick.OnHeartbeat(report, _bench.Image, _bench.Now);
            }
        }
    }

    private BrokerHeartbeatRequest Report(int id) => new() { BrokerId = id, BrokerEpoch = EpochOf(id) };

    private BrokerHeartbeatRequestPeer View(int id, SlownessLevel level, long delayMs) =>
        new() { BrokerId = id, BrokerEpoch = EpochOf(id), AsFollower = (sbyte)level, DelayMs = delayMs };

    private long EpochOf(int id) => _bench.Image.Broker(new NodeId(id))!.Epoch;
}
