using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class BrokerHeartbeatTests
{
    private readonly ControllerBench _bench = new(brokers: 3);

    public BrokerHeartbeatTests() => _bench.Create("t", [1, 2, 3]);

    [Fact]
    public void A_broker_takes_part_once_it_has_applied_its_registration()
    {
        var epoch = _bench.Register(_bench.Registration(4)).BrokerEpoch;

        var early = _bench.Beat(4, beat => beat.CurrentMetadataOffset = epoch - 1);
        Assert.True(early is { IsFenced: true, IsCaughtUp: false });

        var later = _bench.Beat(4, beat => beat.CurrentMetadataOffset = epoch);
        Assert.True(later is { IsFenced: false, IsCaughtUp: true });
    }

    [Fact]
    public void A_message_of_an_earlier_incarnation_is_refused() => Assert.Equal(
        ErrorCode.StaleBrokerEpoch, _bench.Beat(1, static beat => beat.BrokerEpoch--).ErrorCode);

    /// <summary>The stopping broker serves until no other broker regards it as the leader.</summary>
    [Fact]
    public void A_leader_may_stop_when_all_others_know_the_next()
    {
        var before = _bench.End.Value - 1;

        Assert.False(_bench.Beat(1, static beat => beat.WantShutDown = true).ShouldShutDown);
        Assert.Equal("2 isr 2,3", _bench.State());
        _bench.Beat(2);
        _bench.Beat(3, beat => beat.CurrentMetadataOffset = before);
        Assert.False(_bench.Beat(1, static beat => beat.WantShutDown = true).ShouldShutDown);

        _bench.Beat(3);
        Assert.True(_bench.Beat(1, static beat => beat.WantShutDown = true).ShouldShutDown);
        Assert.True(_bench.Image.Broker(new NodeId(1))!.IsFenced);
    }

    [Fact]
    public void A_broker_that_leads_nothing_may_stop_at_once() =>
        Assert.True(_bench.Beat(2, static beat => beat.WantShutDown = true).ShouldShutDown);

    [Fact]
    public void A_broker_that_shuts_down_gets_nothing_back()
    {
        _bench.Beat(1, static beat => beat.WantShutDown = true);

        Assert.Equal(ErrorCode.IneligibleReplica, _bench.AlterIsr([2, 3, 1]));
    }

    [Fact]
    public void A_shutdown_goes_on_under_the_next_controller()
    {
        _bench.Beat(1, static beat => beat.WantShutDown = true);
        _bench.ChangeController();

        Assert.False(_bench.Beat(1, static beat => beat.WantShutDown = true).ShouldShutDown);
        _bench.Beat(2);
        _bench.Beat(3);
        Assert.True(_bench.Beat(1, static beat => beat.WantShutDown = true).ShouldShutDown);
    }

    [Fact]
    public void A_new_controller_fences_nobody_for_what_it_has_not_heard()
    {
        _bench.Pass(100_000);
        _bench.ChangeController();

        _bench.Expire();
        Assert.Empty(_bench.Records);
        Assert.Equal(_bench.Now.PlusMs(9000), _bench.Core.Sessions.NextExpiry(_bench.Image));
    }

    [Fact]
    public void A_cordoned_directory_takes_no_new_replicas()
    {
        var directory = _bench.Image.Broker(new NodeId(1))!.Directories[0];
        _bench.Beat(1, beat => beat.CordonedLogDirs = [directory]);
        _bench.Create("u", [1]);

        Assert.Equal([DirectoryIds.Unassigned], _bench.Partition("u").Directories);
        Assert.Equal([directory], _bench.Partition("t").Directories.Take(1));

        _bench.Beat(1, static beat => beat.CordonedLogDirs = []);
        Assert.Equal([directory], _bench.Partition("u").Directories);
    }

    [Fact]
    public void A_broker_without_a_working_directory_is_fenced()
    {
        var directory = _bench.Image.Broker(new NodeId(1))!.Directories[0];

        Assert.True(_bench.Beat(1, beat => beat.OfflineLogDirs.Add(directory)).IsFenced);
        Assert.True(_bench.Beat(1, beat => beat.OfflineLogDirs.Add(directory)).IsFenced);
        Assert.False(_bench.Beat(1).IsFenced);
    }
}
