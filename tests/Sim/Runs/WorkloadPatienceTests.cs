using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Sim.Faults;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Runs;

/// <summary>The workloads must not blame a correct broker that is late for a reason.</summary>
public sealed class WorkloadPatienceTests
{
    private static readonly NodePlan[] TwoBrokers = [new() { Id = 1 }, new() { Id = 2, Roles = ["broker"] }];

    /// <summary>A restarted broker gets no metadata for three seconds after the last fault.</summary>
    [Fact]
    public void The_last_records_are_sent_only_after_all_brokers_have_the_same_metadata()
    {
        var plan = SmallPlan.With(new ProcessCrash(2, DownMs: 1) { Id = 1, AtMs = 2_995 });
        var bench = new FaultBench(plan with { Nodes = TwoBrokers });
        var (healed, network) = (new Instant(0).PlusMs(plan.DurationMs), bench.World.Network);
        bench.World.At(healed.PlusMs(1), () => network.Stall(new(1), new(2), healed.PlusMs(3_000)));

        Assert.Null(bench.Run.Run().Violation);

        var last = bench.Messages.Last(static it => it.Message.Api == ApiKey.Produce);
        Assert.InRange(last.LeftAt.MsSince(healed), 3_000, 10_000);
    }

    /// <summary>A lagging broker would append records of the new topic to the deleted one.</summary>
    [Fact]
    public void A_topic_is_recreated_only_after_all_brokers_know_of_its_deletion()
    {
        var slow = new MessageDelay(From: 1, To: 2, ExtraMs: 100, ForMs: 20_000);
        var plan = SmallPlan.With(slow with { Id = 1, AtMs = 300 }) with { DurationMs = 20_000 };
        var topic = plan.Topics[0].Name;
        var run = new PlanRun(plan with
        {
            Nodes = TwoBrokers,
            Clients = [new TopicLifePlan { Id = 101, Topic = topic, RecordsMax = 1 }],
        });
        var lagCount = 0;
        for (var ms = 1; ms < plan.DurationMs; ms += 10)
        {
            run.World.At(new Instant(0).PlusMs(ms), () =>
            {
                var ids = TwoBrokers
                    .Select(node => run.Cluster.Machine(node.Id).Running?.Metadata.Image.Topic(topic)?.Id)
                    .ToList();
                lagCount += ids is [null, not null] ? 1 : 0;
                Assert.InRange(ids.OfType<Uuid>().Distinct().Count(), 0, 1);
            });
        }

        Assert.Null(run.Run().Violation);
        Assert.NotEqual(0, lagCount);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "V2")]
    public void A_waiting_fetch_may_be_late_only_if_a_broker_has_throttled_its_user(
        bool isThrottled, string? broken)
    {
        var plan = SmallPlan.With();
        var run = new PlanRun(plan with
        {
            DurationMs = 300,
            Security = new SecurityPlan { HasAuthorizer = true },
            Topics = [.. plan.Topics, new TopicPlan { Name = "shop" }],
            Clients = [plan.Clients[0], new AccessAdminPlan { Id = 800, Topic = "shop" }],
        });
        run.World.Trace.AddMessageWatcher(new FirstFetch(SmallPlan.Producer, fetch =>
        {
            run.World.Network.ForgetConnections(fetch.From, fetch.To);
            if (isThrottled)
            {
                run.Cluster.Oracles.Access!.Quotas.AppThrottledUntil = run.World.Now.PlusMs(5_000);
            }
        }));

        Assert.Equal(broken, run.Run().Violation?.Promise.Id);
    }

    /// <summary>Its successor has committed and has been assigned the partition again by then.</summary>
    [Fact]
    public void A_replaced_static_member_may_return_the_records_of_its_first_fetch_late()
    {
        var plan = SmallPlan.With(new ProcessCrash(502, DownMs: 600) { Id = 1, AtMs = 1 });
        var member = new GroupMemberPlan
        {
            Id = 503, Topic = plan.Topics[0].Name, Group = "readers", Instance = "one",
            StayMsMax = 1_000_000, CommitsOneIn = 1_000, SessionTimeoutMs = 20_000,
        };
        var settings = SmallPlan.Configs(
            ("group.initial.rebalance.delay.ms", "0"), ("offsets.topic.num.partitions", "1"),
            ("log.durability", "fsync"));
        var run = new PlanRun(plan with
        {
            Nodes = [plan.Nodes[0] with { Settings = settings }],
            Clients = [plan.Clients[0], member, member with { Id = 502, StayMsMax = 200, CommitsOneIn = 1 }],
        });
        run.World.Trace.AddMessageWatcher(new FirstFetch(
            member.Id, fetch => run.World.Network.Stall(fetch.To, fetch.From, new Instant(0).PlusMs(1_400))));

        Assert.Null(run.Run().Violation);
        Assert.Contains("client.read-after-replacement", run.World.Trace.Marks.Keys);
    }

    /// <summary>Acts when a client sends its first fetch.</summary>
    private sealed class FirstFetch(int client, Action<NetworkMessage> act) : IMessageWatcher
    {
        private bool _hasActed;

        public void OnSent(World world, in NetworkMessage message)
        {
            if (!_hasActed && message.Api == ApiKey.Fetch && message.From.Value == client)
            {
                _hasActed = true;
                act(message);
            }
        }

        public void OnReceived(World world, in NetworkMessage message, Instant leftAt)
        {
            // The broker may have responded by now.
        }
    }
}
