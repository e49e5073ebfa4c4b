using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class ElectionRequestTests
{
    private const sbyte Preferred = 0;
    private const sbyte Unclean = 1;

    private readonly ControllerBench _bench = new(brokers: 3);

    public ElectionRequestTests() => _bench.Create("t", [1, 2]);

    [Fact]
    public void The_preferred_leader_takes_over_when_it_is_in_sync()
    {
        _bench.Kill(1);
        _bench.Restart(1, wasClean: true);
        Assert.Equal(ErrorCode.PreferredLeaderNotAvailable, Elect(Preferred));

        _bench.AlterIsr([2, 1]);
        Assert.Equal(ErrorCode.None, Elect(Preferred));

        Assert.Equal("1 isr 2,1", _bench.State());
        Assert.Equal(ErrorCode.ElectionNotNeeded, Elect(Preferred));
    }

    [Fact]
    public void Balancing_does_the_same_by_itself()
    {
        _bench.Kill(1);
        _bench.Restart(1, wasClean: true);
        _bench.AlterIsr([2, 1]);

        Assert.False(_bench.Decide(LeaderBalancing.Step));

        Assert.Equal("1 isr 2,1", _bench.State());
        _bench.Decide(LeaderBalancing.Step);
        Assert.Empty(_bench.Records);
    }

    [Fact]
    public void Records_are_given_up_only_when_somebody_asks_for_it()
    {
        _bench.Kill(2);
        _bench.Kill(1);
        _bench.Restart(2, wasClean: true);
        Assert.Equal("-1 isr  elr 1 last 1", _bench.State());

        Assert.Equal(ErrorCode.None, Elect(Unclean));

        Assert.Equal("2 isr 2 recovering", _bench.State());
    }

    [Fact]
    public void Without_any_replica_there_is_nobody_to_elect()
    {
        _bench.Kill(1, 2);

        Assert.Equal(ErrorCode.EligibleLeadersNotAvailable, Elect(Unclean));
    }

    [Fact]
    public void An_election_of_another_kind_is_refused_partition_by_partition()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Elect(5));

        var whole = _bench.Decide(static draft => ElectionRequest.Respond(
            draft, new ElectLeadersRequest { ElectionType = 5, TopicPartitions = null }));
        Assert.Equal(ErrorCode.InvalidRequest, whole.ErrorCode);
        Assert.Empty(whole.ReplicaElectionResults);
    }

    private ErrorCode Elect(sbyte type) => _bench.Decide(draft => ElectionRequest.Respond(
        draft,
        new ElectLeadersRequest
        {
            ElectionType = type,
            TopicPartitions = [new ElectLeadersRequestTopicPartitions { Topic = "t", Partitions = [0] }],
        })).ReplicaElectionResults[0].PartitionResult[0].ErrorCode;
}
