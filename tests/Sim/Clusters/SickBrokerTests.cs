using System;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A broker that lives but cannot work steps aside, and writes go on within seconds.</summary>
public sealed class SickBrokerTests
{
    private static readonly TopicPartition Orders = new("orders", 0);

    private ClusterBench _bench = null!;

    private PartitionImage State =>
        _bench.Node(_bench.Controller).Metadata.Image.Topic(Orders.Topic)!.Partitions[0];

    [Theory]
    [InlineData("frozen", 0, 2_800)]
    [InlineData("frozen", 1, 2_200)]
    [InlineData("hung", 0, 2_800)]
    [InlineData("hung", 1, 2_200)]
    public void A_stalled_replica_hands_over_and_leaves_the_ISR(string sickness, int place, long pauseMsMax)
    {
        var sick = new NodeId(Start()[place]);
        var began = _bench.World.Now;

        if (sickness == "frozen")
        {
            _bench.World.Node(sick).Pause(began.PlusMs(60_000));
        }
        else
        {
            SlowDown(sick, 60_000);
        }
        Write();

        _bench.Until(() => !State.Isr.Contains(sick.Value), pauseMsMax);
        Assert.Equal(2, State.Isr.Count);
        _bench.Until(
            () => _bench.Node(State.Leader).Partitions.Find(Orders.Topic, 0)!.HighWatermark.Value >= 4);
        Assert.Contains(
            _bench.Node(_bench.Controller).Describe(isComplete: true).Troubles,
            it => it.Words.StartsWith($"broker {sick} has handed over", StringComparison.Ordinal));
    }

    [Fact]
    public void A_controller_with_a_stalled_disk_resigns_and_hands_over_its_partitions()
    {
        var sick = new NodeId(Start(isControllerFirst: true)[0]);
        var other = _bench.Node(_bench.Others[0]).Metadata;

        SlowDown(sick, 60_000);
        Write();

        _bench.Until(() => other.Image.Topic(Orders.Topic)!.Partitions[0].Isr.Count == 2, 8_000);
        Assert.NotEqual(sick, other.Controller);
    }

    [Fact]
    public void A_limping_follower_stays_out_until_it_is_well_and_longer_after_a_relapse()
    {
        var sick = new NodeId(Start()[1]);

        var first = Relapse();

        Assert.InRange(Relapse() - first, SickBrokers.FirstWaitMs / 2, 2 * SickBrokers.FirstWaitMs);

        long Relapse()
        {
            SlowDown(sick, 300);
            WriteUntil(() => !State.Isr.Contains(sick.Value));
            var (epoch, end) = (State.PartitionEpoch, _bench.World.Now.PlusMs(20_000));
            WriteUntil(() => _bench.World.Now > end);
            Assert.Equal(epoch, State.PartitionEpoch);
            _bench.World.Node(sick).Disks[0].Faults = null;
            WriteUntil(() => State.Isr.Count == 3);
            return _bench.World.Now.MsSince(end);
        }
    }

    [Fact]
    public void A_mildly_slow_broker_does_not_shield_a_sick_one()
    {
        var replicas = Start();

        SlowDown(new NodeId(replicas[0]), 600);
        SlowDown(new NodeId(replicas[1]), 40);

        WriteUntil(() => !State.Isr.Contains(replicas[0]));
        Assert.Equal(replicas[1..], State.Isr);
    }

    [Fact]
    public void Two_hung_brokers_of_five_both_leave_the_ISR()
    {
        var replicas = Start(count: 5);

        SlowDown(new NodeId(replicas[0]), 60_000);
        SlowDown(new NodeId(replicas[1]), 60_000);
        Write();

        _bench.Until(() => State.Isr.Count == 3, 5_000);
        Assert.Equal(replicas[2..], State.Isr);
        _bench.Until(() => HighWatermarkOf(State.Leader) >= 4);
    }

    [Theory]
    [InlineData(3, "min.insync.replicas=2")]
    [InlineData(1, "min.insync.replicas=3")]
    [InlineData(1, "replica.lag.time.max.ms=30000")]
    [InlineData(1, "broker.demotion.enable=false")]
    public void The_ISR_stays_if_all_are_slow_or_the_settings_want_that(int slowCount, string setting)
    {
        var replicas = Start(setting: setting);
        replicas.Reverse().Take(slowCount).ToList().ForEach(id => SlowDown(new NodeId(id), 2_000));
        var (epoch, end) = (State.PartitionEpoch, _bench.World.Now.PlusMs(20_000));

        WriteUntil(() => _bench.World.Now > end);

        Assert.Equal(epoch, State.PartitionEpoch);
    }

    [Fact]
    public void A_cordoned_broker_leads_only_what_no_other_can()
    {
        var replicas = Start(setting: "leader.imbalance.check.interval.seconds=1");
        AlterConfigOp[] cordon = [new("leadership.cordoned", "true")];

        _bench.Run(
            () => _bench.Admin.AlterConfigs(ConfigResourceKind.Broker, $"{replicas[0]}", cordon, 5_000));

        _bench.Until(() => State.Leader.Value == replicas[1], 1_000);
        var (epoch, end) = (State.PartitionEpoch, _bench.World.Now.PlusMs(5_000));
        WriteUntil(() => _bench.World.Now > end);
        Assert.Equal((epoch, 3), (State.PartitionEpoch, State.Isr.Count));
        Assert.Equal(ErrorCode.None, _bench.Reassign(Orders.Topic, replicas[0]));
        _bench.Until(() => State.Leader.Value == replicas[0]);
    }

    /// <summary>In some seeds the leader registers first, and is the only broker for a moment.</summary>
    [Fact]
    public void A_broker_that_has_begun_alone_watches_itself_as_soon_as_others_join()
    {
        for (var seed = 1UL; seed <= 8; seed++)
        {
            var sick = new NodeId(Start(seed: seed)[0]);

            SlowDown(sick, 60_000);
            Write();

            _bench.Until(() => State.Leader != sick, 2_800);
        }
    }

    [Fact]
    public void A_restarted_follower_is_not_blamed_for_its_absence()
    {
        var follower = new NodeId(Start()[1]);
        _bench.Crash(follower, CrashKind.Process);

        _bench.World.Restart(follower);
        _bench.Until(() => _bench.IsReady);

        _bench.Until(() => State.Isr.Count == 3, 1_000);
    }

    /// <summary>Only the leader has the last record, so a new leader would lose it.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_cut_off_leader_keeps_its_records_of_acks_1(bool isFrozen, bool isController)
    {
        var sick = new NodeId(Start(isController)[0]);
        var others = _bench.Ids.Where(id => id != sick).ToList();
        Assert.Equal(ErrorCode.None, WriteAlone(sick));
        _bench.World.RunForMs(500);
        others.ForEach(id => _bench.Separate(sick, id));
        Assert.Equal(ErrorCode.None, WriteAlone(sick));

        _bench.World.Node(sick).Pause(_bench.World.Now.PlusMs(isFrozen ? 6_000 : 1));
        _bench.World.RunForMs(6_000);
        _bench.World.Network.HealAll();

        _bench.Until(() => others.TrueForAll(id => HighWatermarkOf(id) == 5), 20_000);
    }

    [Fact]
    public void A_hung_leader_hands_over_once_its_records_of_acks_1_are_copied()
    {
        var sick = new NodeId(Start()[0]);
        SlowDown(sick, 60_000);
        Assert.Equal(ErrorCode.None, WriteAlone(sick));

        _bench.Until(() => State.Leader != sick, 2_800);

        _bench.Until(() => HighWatermarkOf(State.Leader) == 4);
    }

    private long HighWatermarkOf(NodeId node) =>
        _bench.Node(node).Partitions.Find(Orders.Topic, 0)!.HighWatermark.Value;

    private ErrorCode WriteAlone(NodeId leader)
    {
        var builder = new RecordBatchBuilder(_bench.Cluster.Shard.Buffers);
        builder.Begin(RecordBatchOptions.Default);
        builder.Append(_bench.Cluster.Shard.WallMs, default, new byte[10]);
        var records = RecordData.Copied(builder.Build().Memory.ToArray());
        var request = new ProduceRequest
        {
            Acks = 1,
            TopicData = [new() { Name = Orders.Topic, PartitionData = [new() { Records = records }] }],
        };
        return _bench.Ask<ProduceResponse>(leader, ClusterBench.BrokerPort, request, 12)!
            .Responses[0].PartitionResponses[0].ErrorCode;
    }

    private int[] Start(
        bool isControllerFirst = false,
        string setting = "min.insync.replicas=2",
        int count = 3,
        ulong seed = 1)
    {
        _bench = new(seed, count, settings: [setting]);
        int[] replicas =
            [.. _bench.Ids.OrderBy(id => id == _bench.Controller != isControllerFirst)
                .Select(static it => it.Value)];
        _bench.Run(
            () => _bench.Admin.CreateTopics([new NewTopic(Orders.Topic) { Assignment = [replicas] }], 5_000));
        _bench.SendAll(Orders, 3);
        return replicas;
    }

    private void SlowDown(NodeId node, long syncMs) => _bench.World.Node(node).Disks[0].Faults =
        new FaultOn(DiskRequestKind.Sync, new DiskFault(ExtraTicks: syncMs * Instant.TicksPerMs));

    /// <summary>Does not wait for the acknowledgement.</summary>
    private void Write() => _bench.Do(() => _ = Send());

    private async EngineTask Send()
    {
        var producer = new Producer(
            _bench.Cluster, new() { LingerMs = 0, IsIdempotent = false, RequestTimeoutMs = 3_000 });
        await producer.Prepare(Orders.Topic, _bench.World.Now.PlusMs(10_000));
        await producer.Send(new ProducerRecord(Orders.Topic, null, new byte[10]));
    }

    private void WriteUntil(Func<bool> condition)
    {
        for (var count = 0; !condition(); count++)
        {
            Assert.InRange(count, 0, 200);
            var next = _bench.World.Now.PlusMs(500);
            Write();
            _bench.Until(() => _bench.World.Now >= next);
        }
    }
}
