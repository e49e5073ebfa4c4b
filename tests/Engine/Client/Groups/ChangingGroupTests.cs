using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>
/// Tests which partitions consumers keep or revoke while their group, its topics or the network change.
/// </summary>
public sealed class ChangingGroupTests
{
    private static readonly NodeId Broker = new(1);
    private static readonly NodeId Clients = new(2);
    private static readonly TopicPartition First = new("t", 0);
    private readonly GroupWorld _world = new(partitions: 2);

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_topic_that_takes_the_place_of_another_is_read_from_its_beginning(GroupProtocol protocol)
    {
        var reader = _world.Join(GroupWorld.Options with { Protocol = protocol });
        _world.UntilShared("t-0 t-1", reader);
        _world.Produce(0, "a", "b", "c");
        _world.Until(() => reader.Values.Count == 3);
        _world.Pass(7_000);    // committed
        _world.DeleteTopic("t");
        _world.CreateTopic("t", 2);
        _world.Produce(0, "d", "e", "f", "g");

        _world.Until(() => reader.Values.Count >= 7);
        Assert.Equal(["d", "e", "f", "g"], reader.Values[3..]);
    }

    /// <summary>Its offsets are still being committed: the coordinator hears of no change.</summary>
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_topic_that_is_wanted_again_while_it_is_given_up_is_read(GroupProtocol protocol)
    {
        _world.CreateTopic("u", 1);
        var reader = _world.Join(GroupWorld.Options with { Protocol = protocol }, "t", "u");
        _world.UntilShared("t-0 t-1 u-0", reader);
        _world.Pass(1_000);
        _world.World.Network.SetDelay(Broker, Clients, new Delay(MinTicks: 300 * Instant.TicksPerMs));
        _world.Do(() => reader.Consumer.Subscribe(["t"], reader));
        _world.Pass(100);
        _world.Do(() => reader.Consumer.Subscribe(["t", "u"], reader));
        _world.Pass(5_000);

        _world.UntilShared("t-0 t-1 u-0", reader);
    }

    /// <summary>It is no member, whatever its group says of a commit.</summary>
    [Fact]
    public void Who_reads_partitions_by_name_commits_at_its_end_though_it_was_refused_before()
    {
        var options = GroupWorld.Options with { AutoCommitIntervalMs = 600_000 };
        var consumer = new GroupConsumer(_world.NewClient(), options, new ConsumerOptions());
        _world.Produce(0, "a", "b");
        _world.Do(() => consumer.Assign([First]));
        _world.Run(() => consumer.Poll(5_000));
        var member = _world.Join(GroupWorld.Options);
        _world.UntilShared("t-0 t-1", member);
        Assert.Equal(ErrorCode.UnknownMemberId, _world.Run(() => consumer.Commit(2_000)).Error);
        _world.Run(member.Leave);
        _world.Produce(0, "c", "d");
        while (consumer.Position(First).Value < 4)
        {
            _world.Run(() => consumer.Poll(1_000));
        }

        _world.Run(() => Close(consumer));
        Assert.Equal(4, _world.Committed(First));
    }

    /// <summary>A process that begins has no partitions, where the one before had some.</summary>
    [Fact]
    public void An_instance_that_starts_again_does_not_have_its_group_share_anew()
    {
        var options = GroupWorld.Cooperative with { InstanceId = "i" };
        var instance = _world.Join(options);
        _world.UntilShared("t-0 t-1", instance);
        var other = _world.Join(options with { InstanceId = "j" });
        _world.Until(() => instance.Consumer.Assignment.Count == 1 && other.Consumer.Assignment.Count == 1);
        _world.Pass(3_000);
        var generation = other.Consumer.Generation;
        _world.Run(instance.Leave);
        var again = _world.Join(options);
        _world.Until(() => again.Consumer.Assignment.Count == 1);
        _world.Pass(3_000);

        Assert.Equal(generation, other.Consumer.Generation);
    }

    /// <summary>It was told to, works on its records, and has not heard of the other protocol.</summary>
    [Fact]
    public void What_a_cooperative_member_has_yet_to_give_up_is_nobody_elses_in_an_upgrade()
    {
        var slow = new GroupConsumer(_world.NewClient(), GroupWorld.Cooperative, new ConsumerOptions());
        _world.Do(() => slow.Subscribe(["t"]));
        while (slow.Assignment.Count < 2)
        {
            _world.Run(() => slow.Poll(100));
        }
        var other = _world.Join(GroupWorld.Cooperative);
        _world.Pass(600);    // a heartbeat hears of it
        _world.Run(() => slow.Poll(0));
        _world.Pass(1_000);
        var newer = _world.Join(GroupWorld.Options with { Protocol = GroupProtocol.Consumer });
        _world.Pass(9_000);

        Assert.Equal(2, slow.Assignment.Count);
        Assert.Empty(other.Consumer.Assignment.Concat(newer.Consumer.Assignment));
    }

    /// <summary>
    /// One has been told of a partition and not polled yet; then a heartbeat fails, and another consumer
    /// comes.
    /// </summary>
    [Theory]
    [InlineData(600)]
    [InlineData(800)]
    [InlineData(1000)]
    public void No_partition_is_read_by_two_while_a_heartbeat_is_repeated(int resetAfterMs)
    {
        for (var pollAfterMs = 250; pollAfterMs < 4_500; pollAfterMs += 250)
        {
            Assert.Empty(SharedByTwo(new GroupWorld(2), resetAfterMs, pollAfterMs));
        }
    }

    private static IEnumerable<TopicPartition> SharedByTwo(
        GroupWorld world, int resetAfterMs, int pollAfterMs)
    {
        var options = GroupWorld.Options with { Protocol = GroupProtocol.Consumer };
        var late = world.Join(options);
        world.UntilShared("t-0 t-1", late);
        world.Produce(0, "a");
        world.Produce(1, "a");
        world.Until(() => late.Values.Count == 2);
        world.Pass(6_000);
        var other = world.Join(options);
        world.Until(() => late.Consumer.Assignment.Count == 1 && other.Consumer.Assignment.Count == 1);
        var own = late.Consumer.Assignment[0].Partition;
        late.Stall();
        world.Pass(1_500);
        world.Produce(own, "x");    // is at hand when it polls
        world.Run(other.Leave);
        world.Pass(2_000);
        var next = world.Join(options);
        world.Until(() => next.Consumer.Generation > 0);
        var slow = new Delay(MinTicks: 300 * Instant.TicksPerMs);
        world.World.Network.SetDelay(Broker, Clients, slow);
        world.World.Network.SetDelay(Clients, Broker, slow);
        world.Pass(resetAfterMs);
        world.World.Network.ResetConnections(Broker, Clients);
        world.Pass(pollAfterMs);
        world.Do(() => _ = late.Consumer.Poll(0));
        world.Pass(10_000);
        return late.Consumer.Assignment.Intersect(next.Consumer.Assignment);
    }

    private static async EngineTask<bool> Close(GroupConsumer consumer)
    {
        await consumer.Close();
        return true;
    }
}
