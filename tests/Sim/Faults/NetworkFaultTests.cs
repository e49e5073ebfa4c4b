using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Faults;

/// <summary>Tests the effect of each network fault, and that the effect ends.</summary>
public sealed class NetworkFaultTests
{
    private static readonly NodeId Broker = new(SmallPlan.Broker);
    private static readonly NodeId Producer = new(SmallPlan.Producer);

    [Fact]
    public void A_message_delay_holds_for_its_time_and_its_direction()
    {
        var bench = new FaultBench(
            new MessageDelay(SmallPlan.Producer, SmallPlan.Broker, ExtraMs: 60, ForMs: 500)
            {
                Id = 1, AtMs = 1_000,
            });
        bench.See(static () => 0);

        Assert.All(Tooks(bench, Producer, 1_000, 1_500), static ms => Assert.InRange(ms, 60, 200));
        Assert.Contains(Tooks(bench, Broker, 1_000, 1_500), static ms => ms < 10);
        Assert.Contains(Tooks(bench, Producer, 1_600, 3_000), static ms => ms < 10);
    }

    [Fact]
    public void A_slow_link_takes_longer_for_more_bytes()
    {
        var bench = new FaultBench(
            new SlowLink(SmallPlan.Producer, SmallPlan.Broker, BytesPerSecond: 10_000, ForMs: 600)
            {
                Id = 1, AtMs = 1_000,
            });
        bench.See(static () => 0);

        var slow = bench.Messages.Where(static one => one.LeftAt >= At(1_000) && one.LeftAt < At(1_600)
            && one.Message is { Api: ApiKey.Produce, IsResponse: false });
        Assert.All(slow, static one => Assert.True(one.TookMs >= one.Message.SizeBytes / 10 - 1));
        Assert.NotEmpty(slow);
    }

    [Fact]
    public void What_is_stalled_arrives_when_the_stall_is_over()
    {
        var bench = new FaultBench(
            new Stall(SmallPlan.Producer, SmallPlan.Broker, ForMs: 400) { Id = 1, AtMs = 1_000 });
        bench.See(static () => 0);

        var stalled = bench.Messages.Where(static one => one.Message.From == Producer
            && one.LeftAt >= At(1_000) && one.LeftAt < At(1_400));
        Assert.NotEmpty(stalled);
        Assert.All(stalled, static one => Assert.True(one.LeftAt.PlusMs(one.TookMs + 1) >= At(1_400)));
    }

    [Fact]
    public void A_reset_breaks_connections_and_clients_come_back()
    {
        var bench = new FaultBench(
            new ConnectionReset(SmallPlan.Producer, SmallPlan.Broker) { Id = 1, AtMs = 1_000 });
        bench.See(static () => 0);
        Assert.Equal(0, bench.Count(999, "connection-closed"));
        Assert.True(bench.Count(1_001, "connection-closed", Reason(CloseReason.Reset)) >= 2);
        Assert.NotEmpty(Tooks(bench, Producer, 1_100, 3_000));
    }

    [Fact]
    public void A_half_open_connection_gets_nothing_across_and_nobody_is_told()
    {
        var bench = new FaultBench(
            new HalfOpen(SmallPlan.Producer, SmallPlan.Broker) { Id = 1, AtMs = 1_000 });
        bench.See(static () => 0);
        Assert.Empty(Tooks(bench, Producer, 1_001, 3_000));
        Assert.Equal(0, bench.Count(2_999, "connection-closed", "n101"));
    }

    [Fact]
    public void New_connections_are_refused_for_a_while()
    {
        var bench = new FaultBench(
            new RefusedConnect(SmallPlan.Broker, ForMs: 500) { Id = 1, AtMs = 1_000 },
            new ConnectionReset(SmallPlan.Producer, SmallPlan.Broker) { Id = 2, AtMs = 1_100 });
        bench.See(static () => 0);
        Assert.True(bench.Count(1_500, "connect-failed", Reason(CloseReason.Refused)) > 0);
        Assert.Empty(Tooks(bench, Producer, 1_101, 1_499));
        Assert.NotEmpty(Tooks(bench, Producer, 1_500, 3_000));
    }

    [Fact]
    public void A_partition_cuts_both_ways_and_overlapping_ones_end_one_by_one()
    {
        var bench = new FaultBench(
            new NetworkPartition([SmallPlan.Producer], ForMs: 1_000) { Id = 1, AtMs = 1_000 },
            new OneWayPartition([SmallPlan.Producer], ForMs: 1_000) { Id = 2, AtMs = 1_500 });
        var network = bench.World.Network;
        Assert.Equal(
            [(false, false), (true, true), (true, true), (true, false), (false, false)],
            bench.See(
                () => (network.IsCut(Producer, Broker), network.IsCut(Broker, Producer)),
                900, 1_100, 1_600, 2_100, 2_600));
    }

    [Fact]
    public void A_held_message_waits_and_something_happens_meanwhile()
    {
        var bench = new FaultBench(new HeldMessage(
            SmallPlan.Broker,
            ApiKey.Produce,
            IsResponse: true,
            Skip: 3,
            HoldMs: 200,
            new ProcessCrash(SmallPlan.Broker, DownMs: 50),
            ThenAfterMs: 100) { Id = 1, AtMs = 1_000 });
        bench.See(static () => 0);
        Assert.Equal(1, bench.World.Trace.Marks["fault.held-message"]);
        Assert.Equal(2, bench.Broker.Incarnation);
    }

    [Fact]
    public void A_late_request_arrives_after_what_its_sender_has_sent_on_another_connection()
    {
        var late = new LateRequest(
            SmallPlan.Producer,
            ApiKey.Produce,
            Skip: 0,
            HoldMs: 7_000,    // clients give up waiting after 5 s
            new ConnectionReset(SmallPlan.Consumer, SmallPlan.Broker),
            ThenAfterMs: 100) { Id = 1, AtMs = 1_000 };
        var bench = new FaultBench(SmallPlan.With(late) with { DurationMs = 9_000 });
        bench.See(static () => 0);
        Assert.Equal(1, bench.World.Trace.Marks["fault.late-request"]);
        Assert.Contains(
            bench.Messages,
            one => one.Message.From == Producer
                && one.LeftAt >= At(5_500)
                && one.LeftAt.PlusMs(one.TookMs) < At(7_900));
    }

    [Fact]
    public void A_refused_produce_request_never_reaches_the_broker()
    {
        var bench = new FaultBench(new RefusedProduce(SmallPlan.Producer, Skip: 2) { Id = 1, AtMs = 1_000 });
        bench.See(static () => 0);
        var sent = bench.Messages.Where(one => one.Message.From == Producer && one.LeftAt >= At(1_000));
        Assert.Equal(
            [ApiKey.Produce, ApiKey.Produce, ApiKey.ApiVersions, ApiKey.Produce],
            sent.Select(static one => one.Message.Api).Take(4));
        Assert.Equal(1, bench.World.Trace.Marks["fault.refused-produce"]);
    }

    private static List<long> Tooks(FaultBench bench, NodeId from, long sinceMs, long untilMs) =>
        [
            .. bench.Messages
                .Where(one => one.Message.From == from)
                .Where(one => one.LeftAt >= At(sinceMs) && one.LeftAt < At(untilMs))
                .Select(static one => one.TookMs),
        ];

    private static string Reason(CloseReason reason) => $"reason={(long)reason}";

    private static Instant At(long ms) => new Instant(0).PlusMs(ms);
}
