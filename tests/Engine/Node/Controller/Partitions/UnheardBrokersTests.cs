using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// A new controller has the log's word for who takes part. Some may be gone since, and have lost their disks.
/// </summary>
public sealed class UnheardBrokersTests
{
    private readonly ControllerBench _bench = new(brokers: 2);

    public UnheardBrokersTests() => _bench.Create("t", [1, 2]);

    /// <summary>Its life before is over, and the log has the other one as alive.</summary>
    [Fact]
    public void Who_comes_back_leads_while_nobody_has_heard_of_the_other()
    {
        _bench.ChangeController();

        _bench.Register(_bench.Registration(1));
        Assert.Equal("-1 isr  elr 1,2 last 1", _bench.State());

        _bench.Beat(1);
        Assert.Equal("1 isr 1", _bench.State());
    }

    [Fact]
    public void The_other_leads_as_soon_as_it_reports()
    {
        _bench.ChangeController();
        _bench.Register(_bench.Registration(1));

        _bench.Beat(2);

        Assert.Equal("2 isr 2", _bench.State());
    }

    [Fact]
    public void Without_elr_all_stay_in_the_isr_until_one_reports()
    {
        var bench = new ControllerBench(brokers: 2, elrVersion: 0);
        bench.Create("t", [1, 2]);
        bench.ChangeController();

        bench.Register(bench.Registration(2));
        Assert.Equal("-1 isr 1,2", bench.State());

        bench.Beat(2);
        Assert.Equal("2 isr 1,2", bench.State());
    }

    [Fact]
    public void A_leader_that_has_reported_goes_on()
    {
        _bench.ChangeController();
        _bench.Beat(1);

        _bench.Register(_bench.Registration(2));

        Assert.Equal("1 isr 1", _bench.State());
        Assert.Equal(0, _bench.Partition().LeaderEpoch.Value);
    }

    /// <summary>A request to change the ISR proves that the leader is alive.</summary>
    [Fact]
    public void A_leader_may_be_alone_when_it_says_so()
    {
        _bench.ChangeController();

        _bench.AlterIsr([1]);

        Assert.Equal("1 isr 1", _bench.State());
    }

    [Fact]
    public void A_reassignment_ends_when_one_of_those_that_stay_has_reported()
    {
        _bench.ChangeController();
        _bench.Beat(1);

        var partition = new AlterPartitionReassignmentsRequestReassignablePartition { Replicas = [2] };
        var topic = new AlterPartitionReassignmentsRequestReassignableTopic
        {
            Name = "t",
            Partitions = [partition],
        };
        var request = new AlterPartitionReassignmentsRequest { Topics = [topic] };
        _bench.Decide(draft => ReassignmentRequests.Respond(draft, request));
        Assert.Equal("1 isr 1,2", _bench.State());

        _bench.Beat(2);
        Assert.Equal("2 isr 2", _bench.State());
        Assert.Equal([2], _bench.Partition().Replicas);
    }

    /// <summary>A new controller counts that broker as heard, but has run no election for it yet.</summary>
    [Fact]
    public void The_broker_of_the_controllers_own_process_is_elected_at_its_first_heartbeat()
    {
        _bench.ChangeController();
        _bench.Register(_bench.Registration(1));
        _bench.ChangeController();
        var (sessions, own) = (_bench.Core.Sessions, _bench.Image.Broker(new NodeId(2))!);
        sessions.Put(own.Id, sessions.Of(own) with { IsUnheard = false });
        Assert.Equal(NodeId.None, _bench.Partition().Leader);

        _bench.Beat(2);

        Assert.Equal("2 isr 2", _bench.State());
    }
}
