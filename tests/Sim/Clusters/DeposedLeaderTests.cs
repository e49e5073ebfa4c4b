using System;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests a leader that is deposed while a request still waits for its response.</summary>
public sealed class DeposedLeaderTests
{
    private const int Large = 20_000;
    private const int Count = 20;
    private static readonly TopicPartition Quiet = new("t", 0);
    private static readonly TopicPartition Moved = new("t", 1);
    private static readonly TopicPartition Last = new("t", 2);

    private readonly ClusterBench _bench = new(seed: 5, count: 4, settings: ["broker.demotion.enable=false"]);
    private readonly NodeId _old;
    private readonly NodeId _next;
    private readonly NodeId _follower;
    private readonly RawClient _admin;

    /// <summary>One partition's preferred leader does not lead; the old one leads all.</summary>
    public DeposedLeaderTests()
    {
        var others = _bench.Others;
        (_old, _next, _follower) = (others[0], others[1], others[2]);
        int[] quiet = [_old.Value, _follower.Value, _bench.Controller.Value];
        int[] moved = [_old.Value, _next.Value, _follower.Value];
        var wish = new NewTopic("t") { Assignment = [quiet, moved, quiet] };
        _bench.Run(() => _bench.Admin.CreateTopics([wish], 5_000));
        _bench.SendAll(Quiet, 1);
        _bench.SendAll(Moved, 1);
        _bench.SendAll(Last, 1);
        int[] preferred = [_next.Value, _old.Value, _follower.Value];
        Assert.Equal(ErrorCode.None, _bench.Reassign("t", [Moved.Partition], preferred));
        _bench.World.RunForMs(1_000);
        Assert.Equal(_old, Image.Leader);
        _admin = _bench.Connect(_bench.Controller, 9092);
    }

    /// <summary>Its answer is read when it is sent, and the next leader's records are in the file.</summary>
    [Fact]
    public void What_it_sends_of_the_next_leaders_is_not_taken_for_its_own()
    {
        var network = _bench.World.Network;
        CutFromNext();
        network.SetDelay(_old, _follower, new Delay(1_500 * Instant.TicksPerMs));
        Send(Moved, 1, 1);
        Send(Quiet, Count, 1);
        Send(Moved, Count - 1, 1);
        var leading = Copy(_old).Leading!;
        _bench.Until(() => leading.Followers.Any(one => one.Broker == _follower.Value && one.End.Value > 1));
        _bench.World.RunForMs(5);
        network.SetDelay(_bench.Controller, _follower, new Delay(3_500 * Instant.TicksPerMs));
        Depose();
        Send(Moved, Count, 2);
        _bench.Until(() => Copy(_old).Log.WrittenEnd.Value == Count + 1
            && Copy(_old).Log.Epochs.Latest == Copy(_next).Epoch);
        network.SetDelay(_old, _follower, default);
        _bench.World.RunForMs(10_000);
        network.SetDelay(_bench.Controller, _follower, default);
        _bench.World.RunForMs(10_000);

        Assert.Equal(3, Image.Isr.Count);
        Assert.Equal(Bytes(_next), Bytes(_follower));
    }

    /// <summary>Its log is cut, and has less than was read of it.</summary>
    [Fact]
    public void It_lives_on_when_it_was_reading_for_a_follower()
    {
        var life = Copy(_old).Leading!.EpochOf(_follower.Value);
        _bench.Crash(_follower, CrashKind.Process);
        _bench.Until(() => Image.Isr.Count == 2);
        Send(Last, 4 * Count, 1);
        CutFromNext();
        Send(Moved, Count, 1);
        _bench.World.Node(_old).Disks[0].Faults = new SlowReads();
        _bench.World.Restart(_follower);
        var leading = Copy(_old).Leading!;
        _bench.Until(() => leading.EpochOf(_follower.Value) > life);
        _bench.World.RunForMs(20);
        Depose();
        _bench.Until(() => Copy(_old).Log.EndOffset.Value == 1);

        Assert.True(_bench.World.RunForMs(10_000), $"{_bench.World.Violation}");
    }

    [Fact]
    public void A_record_that_it_had_appended_may_be_stored_whatever_it_says()
    {
        var options = new ProducerOptions { DeliveryTimeoutMs = 3_000, RequestTimeoutMs = 20_000 };
        var producer = new Producer(_bench.Cluster, options);
        _bench.Run(() => producer.Prepare("t", _bench.World.Now.PlusMs(10_000)));
        _bench.World.Network.SetDelay(_next, _old, new Delay(5_000 * Instant.TicksPerMs));
        var sentAt = _bench.World.Now;
        var sending = new ToldResults();
        _bench.Do(() => producer.Send(
            new ProducerRecord("t", null, new byte[10]) { Partition = Moved.Partition }, sending, 0));
        _bench.Until(() => Copy(_next).Log.EndOffset.Value == 2);
        _bench.World.RunForMs(2_960 - _bench.World.Now.MsSince(sentAt));
        _bench.ElectPreferred(_admin, Moved);
        _bench.Until(() => sending.Results.Count == 1);
        _bench.World.Network.SetDelay(_next, _old, default);
        _bench.World.RunForMs(5_000);

        Assert.Equal(2, Copy(_next).HighWatermark.Value);
        Assert.True(sending.Results[0].IsStored || sending.Results[0].MayBeStored);
    }

    private PartitionImage Image =>
        _bench.Node(_bench.Controller).Metadata.Image.Topic("t")!.Partitions[Moved.Partition];

    private Partition Copy(NodeId id) => _bench.Node(id).Partitions.Find("t", Moved.Partition)!;

    private uint Bytes(NodeId id) =>
        Crc32C.Of(_bench.World.Node(id).Disks[0].Contents("t-1/00000000000000000000.log")!);

    /// <summary>Sends records without waiting for their replication.</summary>
    private void Send(TopicPartition to, int count, byte fill) =>
        _bench.SendAll(to, count, fill, Large, isSafe: false);

    private void CutFromNext()
    {
        _bench.Separate(_old, _next);
    }

    private void Depose()
    {
        _bench.ElectPreferred(_admin, Moved);
        _bench.Until(() => Copy(_next).IsLeader && !Copy(_old).IsLeader);
        _bench.Reunite(_old, _next);
    }

    private sealed class SlowReads : IDiskFaults
    {
        public DiskFault Decide(in DiskRequest request) => request.Kind == DiskRequestKind.Read
            && request.Path.StartsWith("t-2/", StringComparison.Ordinal)
                ? new DiskFault(ExtraTicks: 2_000 * Instant.TicksPerMs)
                : DiskFault.None;
    }
}
