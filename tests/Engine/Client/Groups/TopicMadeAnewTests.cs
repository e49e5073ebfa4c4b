using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>Tests that positions in a deleted topic do not apply to a new topic with the same name.</summary>
public sealed class TopicMadeAnewTests
{
    private readonly GroupWorld _world = new(partitions: 2);

    /// <summary>Its reader has a position in both topics: it fetches from one partition only.</summary>
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void What_its_reader_commits_passes_nothing_over(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        var reader = ReadBoth(options);
        _world.Do(() => reader.Consumer.Pause(new TopicPartition("t", 1)));
        MakeAnew();
        string[][] values = [["d0", "e0", "f0", "g0", "h0"], ["d1", "e1", "f1", "g1", "h1"]];
        _world.Produce(0, values[0]);
        _world.Produce(1, values[1]);
        _world.Pass(30_000);
        _world.Run(reader.Leave);

        var next = _world.Join(options);
        _world.Pass(20_000);
        Assert.Empty(values.SelectMany(static one => one).Except(reader.Values).Except(next.Values));
    }

    /// <summary>It knows where to begin, and does not begin before the topic is another one.</summary>
    [Fact]
    public void What_a_new_member_was_told_before_passes_nothing_over()
    {
        var reader = ReadBoth(GroupWorld.Cooperative);
        var next = new GroupReader(_world.NewClient(), GroupWorld.Cooperative, ["t"]);
        _world.Do(() =>
        {
            next.Consumer.Subscribe(["t"], new PausingListener(next.Consumer));
            next.Resume();
        });
        _world.Until(() => next.Consumer.Assignment.Count == 1);
        var mine = next.Consumer.Assignment[0];
        _world.Until(() => next.Consumer.Position(mine) >= Offset.Zero);
        MakeAnew();
        _world.Produce(mine.Partition, "d", "e", "f", "g", "h");
        _world.Do(() => next.Consumer.Resume(mine));

        _world.Pass(30_000);
        Assert.Equal(["d", "e", "f", "g", "h"], next.Values.Concat(reader.Values.Skip(6)).Distinct());
    }

    /// <summary>Three records of each partition, which are committed.</summary>
    private GroupReader ReadBoth(GroupOptions options)
    {
        var reader = _world.Join(options);
        _world.UntilShared("t-0 t-1", reader);
        _world.Produce(0, "a", "b", "c");
        _world.Produce(1, "a", "b", "c");
        _world.Until(() => reader.Values.Count == 6);
        _world.Pass(7_000);
        Assert.Equal((3, 3), (_world.Committed(new("t", 0)), _world.Committed(new("t", 1))));
        return reader;
    }

    private void MakeAnew()
    {
        _world.DeleteTopic("t");
        _world.CreateTopic("t", 2);
    }

    private sealed class PausingListener(GroupConsumer consumer) : IRebalanceListener
    {
        public EngineTask OnAssigned(IReadOnlyList<TopicPartition> partitions)
        {
            foreach (var partition in partitions)
            {
                consumer.Pause(partition);
            }
            return default;
        }

        public EngineTask OnRevoked(IReadOnlyList<TopicPartition> partitions) => default;

        public EngineTask OnLost(IReadOnlyList<TopicPartition> partitions) => default;
    }
}
