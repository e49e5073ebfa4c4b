using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Tests how partitions change when their brokers leave and return.</summary>
public sealed class BrokerStandingTests
{
    [Fact]
    public void A_fenced_broker_leads_nothing_and_is_in_no_isr()
    {
        var bench = new ControllerBench(brokers: 3);
        bench.Create("t", [1, 2, 3], [2, 1, 3]);

        bench.Kill(1);

        Assert.Equal("2 isr 2,3", bench.State());
        Assert.Equal(1, bench.Partition().LeaderEpoch.Value);
        Assert.Equal("2 isr 2,3", bench.State(index: 1));
        Assert.Equal(0, bench.Partition(index: 1).LeaderEpoch.Value);
    }

    /// <summary>KAFKA-13173: sessions that end together are seen by one another.</summary>
    [Fact]
    public void Brokers_that_fall_silent_together_leave_together()
    {
        var bench = new ControllerBench(brokers: 3);
        bench.Create("t", [1, 2, 3]);

        bench.Kill(1, 2);

        Assert.Equal("3 isr 3", bench.State());
    }

    [Fact]
    public void The_last_in_sync_leads_again_when_it_was_stopped_cleanly()
    {
        var bench = new ControllerBench(brokers: 2);
        bench.Create("t", [1, 2]);
        bench.Kill(2);
        bench.Restart(2, wasClean: true);

        bench.Kill(1);
        Assert.Equal("-1 isr  elr 1 last 1", bench.State());

        bench.Restart(1, wasClean: true);
        Assert.Equal("1 isr 1", bench.State());
    }

    /// <summary>It may have died before it has noted that the cluster knows it.</summary>
    [Fact]
    public void A_process_that_only_registered_does_not_make_its_broker_lose_records()
    {
        var bench = new ControllerBench(brokers: 2);
        bench.Create("t", [1, 2]);
        bench.Kill(2);
        bench.Kill(1);
        var noted = bench.Registration(1).PreviousBrokerEpoch;
        for (var starts = 0; starts < 3; starts++)
        {
            var request = bench.Registration(1);
            request.PreviousBrokerEpoch = noted;
            Assert.Equal(ErrorCode.None, bench.Register(request).ErrorCode);
        }

        Assert.Equal("-1 isr  elr 1 last 1", bench.State());
        bench.Beat(1);
        Assert.Equal("1 isr 1", bench.State());
    }

    /// <summary>KIP-966: it is the best there is, and it says that records may be missing.</summary>
    [Fact]
    public void The_last_leader_recovers_when_it_may_have_lost_records()
    {
        var bench = new ControllerBench(brokers: 2);
        bench.Create("t", [1, 2]);
        bench.Kill(2);

        bench.Kill(1);
        bench.Restart(2, wasClean: true);
        Assert.Equal("-1 isr  elr 1 last 1", bench.State());

        bench.Restart(1, wasClean: false);
        Assert.Equal("1 isr 1 recovering", bench.State());
    }

    [Fact]
    public void An_eligible_replica_takes_over_when_the_isr_is_gone()
    {
        var bench = new ControllerBench(brokers: 3, minInSync: 2);
        bench.Create("t", [1, 2, 3]);
        bench.Kill(3);
        bench.Kill(2);
        Assert.Equal("1 isr 1 elr 2", bench.State());

        bench.Kill(1);
        bench.Restart(3, wasClean: true);
        Assert.Equal("-1 isr  elr 1,2 last 1", bench.State());

        bench.Restart(2, wasClean: true);
        Assert.Equal("2 isr 2 elr 1", bench.State());
    }

    [Fact]
    public void An_unclean_restart_costs_the_eligibility()
    {
        var bench = new ControllerBench(brokers: 3, minInSync: 2);
        bench.Create("t", [1, 2, 3]);
        bench.Kill(3);
        bench.Kill(2);

        bench.Restart(2, wasClean: false);

        Assert.Equal("1 isr 1", bench.State());
    }

    [Fact]
    public void Without_elr_the_last_in_sync_stays_in_the_isr()
    {
        var bench = new ControllerBench(brokers: 2, elrVersion: 0);
        bench.Create("t", [1, 2]);
        bench.Kill(2);

        bench.Kill(1);
        Assert.Equal("-1 isr 1", bench.State());

        bench.Restart(2, wasClean: true);
        Assert.Equal("-1 isr 1", bench.State());
        bench.Restart(1, wasClean: true);
        Assert.Equal("1 isr 1", bench.State());
    }

    [Fact]
    public void A_failed_directory_takes_its_partitions_off_the_broker()
    {
        var bench = new ControllerBench(brokers: 1);
        var request = bench.Registration(2);
        request.LogDirs.Add(new Uuid(2, 200));
        bench.Register(request);
        bench.Beat(2);
        bench.Create("t", [.. Enumerable.Repeat<int[]>([2, 1], 20)]);
        var failed = bench.Partition().Directories[0];

        bench.Beat(2, beat => beat.OfflineLogDirs.Add(failed));

        foreach (var partition in bench.Image.Topic("t")!.Partitions)
        {
            Assert.Equal(partition.Directories[0] == failed ? 1 : 2, partition.Leader.Value);
        }
        Assert.Contains(bench.Image.Topic("t")!.Partitions, static partition => partition.Leader.Value == 2);
    }

    [Fact]
    public void A_preview_changes_nothing()
    {
        var bench = new ControllerBench(brokers: 2);
        bench.Create("t", [1, 2]);

        var leader = bench.Core.Preview(bench.End, static draft =>
        {
            BrokerStanding.Fence(draft, draft.Image.Broker(new NodeId(1))!);
            return draft.Image.Topic("t")!.Partitions[0].Leader;
        });

        Assert.Equal(new NodeId(2), leader);
        Assert.Equal("1 isr 1,2", bench.State());
    }

    [Fact]
    public void A_new_controller_knows_what_was_committed_and_nothing_else()
    {
        var bench = new ControllerBench(brokers: 2);
        bench.Create("t", [1, 2]);
        var end = bench.End;
        bench.Core.Decide(end, static draft =>
        {
            BrokerStanding.Fence(draft, draft.Image.Broker(new NodeId(1))!);
            return true;
        });
        Assert.Equal("2 isr 2", bench.State());

        bench.ChangeController();

        Assert.Equal("1 isr 1,2", bench.State());
    }
}
