using Testbed.Client;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>A consumer is closed while it polls, or commits.</summary>
public sealed class ClosingConsumerTests
{
    private static readonly TopicPartition First = new("t", 0);
    private readonly GroupWorld _world = new(partitions: 1);

    /// <summary>It commits them when they are to be read no longer; then its client ends.</summary>
    [Fact]
    public void Partitions_that_it_had_named_are_committed_though_it_has_none_any_more()
    {
        _world.Produce(0, "a", "b");
        var cluster = _world.NewClient();
        var options = GroupWorld.Options with { AutoCommitIntervalMs = 600_000 };
        var consumer = new GroupConsumer(cluster, options, new ConsumerOptions());
        _world.Do(() => consumer.Assign([First]));
        while (_world.Run(() => consumer.Poll(1_000)).Records.Count == 0)
        {
        }
        _world.World.Network.ResetConnections(new NodeId(1), new NodeId(2));

        _world.Run(async () =>
        {
            consumer.Assign([]);
            await consumer.Close();
            cluster.Close();
            return true;
        });
        Assert.Equal(2, _world.Committed(First));
    }

    /// <summary>It waits for the one before, as closing does.</summary>
    [Fact]
    public void A_commit_that_begins_while_it_closes_is_done_as_soon_as_its_turn_comes()
    {
        _world.Produce(0, "a", "b");
        var options = GroupWorld.Options with { AutoCommit = false };
        var consumer = new GroupConsumer(_world.NewClient(), options, new ConsumerOptions());
        _world.Do(() => consumer.Assign([First]));
        while (_world.Run(() => consumer.Poll(1_000)).Records.Count == 0)
        {
        }

        var since = _world.Shard.Now;
        var result = _world.Run(async () =>
        {
            _ = consumer.CommitAsync();
            var closing = consumer.Close();
            var committed = await consumer.Commit(30_000);
            await closing;
            return committed;
        });
        Assert.True(result.IsOk);
        Assert.InRange(_world.Shard.Now.MsSince(since), 0, 1_000);
        Assert.Equal(2, _world.Committed(First));
    }

    /// <summary>A caller that polls in a loop may not know yet that the consumer is closing.</summary>
    [Fact]
    public void It_can_be_polled_on_and_on_while_it_closes_and_afterwards()
    {
        var consumer = new GroupConsumer(_world.NewClient(), GroupWorld.Options, new ConsumerOptions());
        _world.Do(() => consumer.Assign([First]));
        var (isClosed, pollsAfter) = (false, 0);
        _world.Do(() => _ = Read());
        _world.Pass(500);
        _world.Do(() => _ = Close());
        _world.Until(() => pollsAfter == 10);

        async EngineTask Read()
        {
            while (pollsAfter < 10)
            {
                await consumer.Poll(1_000);
                pollsAfter += isClosed ? 1 : 0;
            }
        }

        async EngineTask Close()
        {
            await consumer.Close();
            isClosed = true;
        }
    }

    /// <summary>Its listener still thinks about a new partition, and records have come already.</summary>
    [Fact]
    public void Its_last_poll_gives_out_nothing_so_that_nothing_is_committed_unread()
    {
        _world.Produce(0, "a", "b", "c");
        var options = GroupWorld.Options with { Protocol = GroupProtocol.Consumer };
        var reading = new ConsumerOptions { PollRecordsMax = 1 };
        var consumer = new GroupConsumer(_world.NewClient(), options, reading);
        var listener = new SlowListener(_world.Shard);
        _world.Do(() => consumer.Subscribe(["later", "t"], listener));
        var readCount = 0;
        while (readCount == 0)
        {
            readCount += _world.Run(() => consumer.Poll(1_000)).Records.Count;
        }
        listener.IsSlow = true;
        _world.CreateTopic("later", 1);
        _world.Pass(1_500);
        ConsumerPoll? last = null;
        _world.Do(() => _ = Poll());
        _world.Until(() => listener.IsAsked);

        var isClosed = false;
        _world.Do(() => _ = Close());
        _world.Pass(100);
        _world.Do(listener.Answer);
        _world.Until(() => isClosed);
        Assert.True(last!.Value.IsNothing);
        Assert.Equal(readCount, _world.Committed(First));

        async EngineTask Poll() => last = await consumer.Poll(10_000);

        async EngineTask Close()
        {
            await consumer.Close();
            isClosed = true;
        }
    }
}
