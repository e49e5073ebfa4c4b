using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class PartitionAlterationTests
{
    private readonly ControllerBench _bench = new(brokers: 3, minInSync: 2);

    public PartitionAlterationTests() => _bench.Create("t", [1, 2, 3]);

    [Fact]
    public void A_leader_sets_the_isr()
    {
        var before = _bench.Partition().PartitionEpoch;
        Assert.Equal(ErrorCode.None, _bench.AlterIsr([1, 2]));
        Assert.Equal("1 isr 1,2", _bench.State());
        Assert.Equal(0, _bench.Partition().LeaderEpoch.Value);
        Assert.Equal(before + 1, _bench.Partition().PartitionEpoch);
    }

    [Fact]
    public void The_same_change_counts_once()
    {
        Assert.Equal(ErrorCode.None, _bench.AlterIsr([1, 2]));

        Assert.Equal(
            ErrorCode.InvalidUpdateVersion,
            _bench.AlterIsr([1, 2, 3], request => request.Topics[0].Partitions[0].PartitionEpoch--));
        Assert.Equal("1 isr 1,2", _bench.State());
    }

    [Fact]
    public void A_leader_of_an_earlier_epoch_changes_nothing()
    {
        _bench.Kill(1);
        _bench.Restart(1, wasClean: true);

        Assert.Equal(ErrorCode.FencedLeaderEpoch, _bench.AlterIsr([1, 2], request =>
        {
            request.BrokerId = 1;
            request.BrokerEpoch = _bench.Image.Broker(new NodeId(1))!.Epoch;
            request.Topics[0].Partitions[0].LeaderEpoch--;
        }));
    }

    [Fact]
    public void An_earlier_incarnation_of_the_leader_changes_nothing() => Assert.Equal(
        ErrorCode.StaleBrokerEpoch, _bench.AlterIsr([1, 2], static request => request.BrokerEpoch--));

    [Fact]
    public void A_leader_that_knows_more_than_the_controller_is_sent_to_another() => Assert.Equal(
        ErrorCode.NotController,
        _bench.AlterIsr([1, 2], static request => request.Topics[0].Partitions[0].LeaderEpoch++));

    [Fact]
    public void Only_the_leader_may_ask() => Assert.Equal(
        ErrorCode.InvalidRequest,
        _bench.AlterIsr([1, 2], request =>
        {
            request.BrokerId = 2;
            request.BrokerEpoch = _bench.Image.Broker(new NodeId(2))!.Epoch;
        }));

    [Theory]
    [InlineData(2, 3)]
    [InlineData(1, 1)]
    [InlineData(1, 4)]
    public void An_isr_is_a_set_of_replicas_with_the_leader_in_it(int first, int second) =>
        Assert.Equal(ErrorCode.InvalidRequest, _bench.AlterIsr([first, second]));

    [Fact]
    public void A_fenced_broker_does_not_enter_the_isr()
    {
        _bench.Kill(3);

        Assert.Equal(ErrorCode.IneligibleReplica, _bench.AlterIsr([1, 2, 3]));
    }

    [Fact]
    public void A_replica_on_a_disk_that_has_failed_does_not_enter_the_isr()
    {
        _bench.Kill(3);
        var request = _bench.Registration(3);
        request.LogDirs.Add(new Uuid(3, 300));
        _bench.Register(request);
        _bench.Beat(3, beat => beat.OfflineLogDirs.Add(_bench.Partition().DirectoryOf(3)));
        Assert.True(_bench.Image.Broker(new NodeId(3))!.IsActive);

        Assert.Equal(ErrorCode.IneligibleReplica, _bench.AlterIsr([1, 2, 3]));
        Assert.Equal("1 isr 1,2", _bench.State());
    }

    /// <summary>
    /// KIP-903: the replica that caught up was an earlier incarnation with a different log.
    /// </summary>
    [Fact]
    public void A_broker_that_has_restarted_since_it_caught_up_does_not_enter_the_isr()
    {
        _bench.Kill(3);
        _bench.Restart(3, wasClean: false);

        var late = _bench.AlterIsr(
            [1, 2, 3],
            static request => request.Topics[0].Partitions[0].NewIsrWithEpochs[2].BrokerEpoch--);

        Assert.Equal(ErrorCode.IneligibleReplica, late);
        Assert.Equal(ErrorCode.None, _bench.AlterIsr([1, 2, 3]));
    }

    /// <summary>The leader has been told no, and waits for that replica no more.</summary>
    [Fact]
    public void A_request_that_was_refused_is_not_granted_when_it_comes_again()
    {
        var epoch = _bench.Image.Topics.First().Partitions[0].PartitionEpoch;
        _bench.Kill(3);
        Assert.Equal(ErrorCode.IneligibleReplica, _bench.AlterIsr([1, 2, 3]));
        _bench.Restart(3, wasClean: true);

        Assert.Equal(ErrorCode.InvalidUpdateVersion, _bench.AlterIsr(
            [1, 2, 3], request => request.Topics[0].Partitions[0].PartitionEpoch = epoch));
    }

    [Fact]
    public void Who_leaves_an_isr_that_is_too_small_stays_eligible()
    {
        _bench.AlterIsr([1, 2]);
        _bench.AlterIsr([1]);
        Assert.Equal("1 isr 1 elr 2", _bench.State());

        _bench.AlterIsr([1, 3]);
        Assert.Equal("1 isr 1,3", _bench.State());
    }
}
