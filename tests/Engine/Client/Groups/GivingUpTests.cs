using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>Partitions that a member gives up, or that are taken from it.</summary>
public sealed class GivingUpTests
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TopicPartition Second = new("t", 1);

    private readonly GroupWorld _world = new(partitions: 2);

    /// <summary>
    /// No TCP reset arrives, as when a firewall drops the connection or the remote host dies.
    /// </summary>
    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 3)]
    [InlineData(false, 1)]
    [InlineData(false, 3)]
    public void A_connection_that_dies_while_a_member_joins_is_soon_missed(bool isCooperative, long afterMs)
    {
        var options = isCooperative ? GroupWorld.Cooperative : GroupWorld.Options;
        _world.CreateTopic("u", 1);
        var member = _world.Join(options);
        _world.UntilShared("t-0 t-1", member);
        _world.Do(() => member.Consumer.Subscribe(["t", "u"], member));
        _world.Pass(afterMs);
        _world.World.Network.ForgetConnections(new NodeId(1), new NodeId(2));
        var other = _world.Join(options);
        _world.Pass(45_000);

        var all = member.Consumer.Assignment.Concat(other.Consumer.Assignment).ToList();
        Assert.Equal((3, 3), (all.Count, all.Distinct().Count()));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_listener_has_no_more_time_than_who_polls(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { PollIntervalMaxMs = 10_000, Protocol = protocol };
        var well = _world.Join(options);
        _world.UntilShared("t-0 t-1", well);
        var stuck = new GroupConsumer(_world.NewClient(), options, new ConsumerOptions());
        var listener = new SlowListener(_world.Shard) { IsSlow = true };
        _world.Do(() => stuck.Subscribe(["t"], listener));
        _world.Do(() => _ = stuck.Poll(5_000));
        _world.Until(() => listener.IsAsked);
        _world.Pass(30_000);
        Assert.Equal("t-0 t-1", well.Share);
    }

    /// <summary>
    /// Another member has read further by then. An application that stores its positions externally must not
    /// move them back.
    /// </summary>
    [Fact]
    public void Who_is_out_of_the_group_already_has_lost_its_partitions()
    {
        var options = GroupWorld.Options with { HeartbeatIntervalMs = 2_000 };
        var late = _world.Join(options);
        _world.UntilShared("t-0 t-1", late);
        late.Stall();
        _world.Pass(1_500);
        var other = _world.Join(options);
        _world.Pass(2_100);    // the late member learns of the rebalance
        var gone = new LeaveGroupRequestMemberIdentity { MemberId = late.Consumer.MemberId };
        var client = _world.NewClient();
        _world.Run(() => client.SendToAny<LeaveGroupResponse>(
            new LeaveGroupRequest { GroupId = "g", Members = [gone] },
            new RequestOptions(5_000, 3),
            isRepeatable: false));
        _world.UntilShared("t-0 t-1", other);

        _world.Do(late.Resume);
        _world.Pass(300);
        Assert.Contains("!t-0 !t-1", late.Heard);
        Assert.DoesNotContain("-t-0 -t-1", late.Heard);
    }

    [Fact]
    public void Partitions_that_are_named_no_more_are_committed_as_far_as_they_were_read()
    {
        _world.Produce(0, "a", "b", "c");
        var consumer = new GroupConsumer(_world.NewClient(), GroupWorld.Options, new ConsumerOptions());
        _world.Do(() => consumer.Assign([First]));
        _world.Until(() => consumer.Assignment.Count == 1);
        while (consumer.Position(First).Value < 3)
        {
            _world.Run(() => consumer.Poll(1_000));
        }
        _world.Do(() => consumer.Assign([Second]));
        _world.Pass(1_000);
        var committed = _world.Run(() => consumer.Committed([First], 5_000));
        Assert.Equal(3, committed.Offsets[First].Offset.Value);
    }
}
