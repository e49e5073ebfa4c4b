using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>Consumers of a group against a whole node.</summary>
public sealed class GroupConsumerTests
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TopicPartition Second = new("t", 1);
    private readonly GroupWorld _world = new(partitions: 4);

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void Two_members_share_and_who_stays_gets_all_when_the_other_leaves(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        var a = _world.Join(options);
        _world.UntilShared("t-0 t-1 t-2 t-3", a);
        var b = _world.Join(options);
        _world.Until(() => a.Consumer.Assignment.Count == 2 && b.Consumer.Assignment.Count == 2);
        _world.Produce(0, "0a", "0b");
        _world.Produce(3, "3a");
        _world.Until(() => a.Values.Count + b.Values.Count == 3);

        var leftAt = _world.Shard.Now;
        _world.Run(b.Leave);
        _world.UntilShared("t-0 t-1 t-2 t-3", a);
        Assert.InRange(_world.Shard.Now.MsSince(leftAt), 0, 2_000);    // it need not be missed first

        _world.Produce(0, "0c");
        _world.Produce(3, "3b");
        _world.Until(() => a.Values.Count + b.Values.Count == 5);
        Assert.Equal(["0a", "0b", "0c", "3a", "3b"], a.Values.Concat(b.Values).Order());
        Assert.Empty(a.Errors);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_member_that_dies_is_missed_and_its_records_are_read_from_what_it_had_committed(
        GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        var a = _world.Join(options with { AutoCommit = false });
        _world.Produce(0, "read", "committed");
        _world.Until(() => a.Values.Count == 2);
        Assert.True(_world.Run(() => a.Consumer.Commit(5_000)).IsOk);
        _world.Produce(0, "not committed");
        _world.Until(() => a.Values.Count == 3);

        a.Die();
        var b = _world.Join(options);
        _world.UntilShared("t-0 t-1 t-2 t-3", b);
        _world.Until(() => b.Values.Count > 0);
        Assert.Equal(["not committed"], b.Values);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void The_group_and_its_offsets_outlive_a_crash_of_the_coordinator(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        var a = _world.Join(options);
        var b = _world.Join(options);
        _world.Until(() => a.Consumer.Assignment.Count == 2 && b.Consumer.Assignment.Count == 2);
        _world.Produce(0, "before");
        _world.Until(() => a.Values.Count + b.Values.Count == 1);
        _world.Pass(6_000);    // committed

        _world.CrashBroker();
        _world.Produce(0, "after");
        _world.Until(() => a.Values.Count + b.Values.Count == 2);
        _world.Pass(20_000);
        Assert.Equal(2, a.Consumer.Assignment.Count);
        Assert.Equal(2, b.Consumer.Assignment.Count);
        Assert.Equal(["after", "before"], a.Values.Concat(b.Values).Order());

        _world.Run(a.Leave);
        _world.Run(b.Leave);
        var client = _world.NewClient();
        var reader = new GroupConsumer(client, options, new ConsumerOptions());
        var committed = _world.Run(() => reader.Committed([First, Second], 5_000));
        Assert.Equal(new Offset(2), committed.Offsets[First].Offset);
        _world.Do(client.Close);
    }

    [Fact]
    public void Cooperative_members_go_on_with_what_they_keep()
    {
        var a = _world.Join(GroupWorld.Cooperative);
        _world.UntilShared("t-0 t-1 t-2 t-3", a);
        var b = _world.Join(GroupWorld.Cooperative);
        _world.UntilShared("t-2 t-3|t-0 t-1", a, b);
        _world.Pass(5_000);
        Assert.Equal(["+t-0 +t-1 +t-2 +t-3", "-t-0 -t-1", ""], a.Heard.Distinct());
        Assert.Equal("+t-0 +t-1", b.Heard.Single(static heard => heard.Length > 0));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_member_that_does_not_poll_leaves_and_comes_back_when_it_does(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        var a = _world.Join(options with { PollIntervalMaxMs = 8_000 });
        var b = _world.Join(options with { PollIntervalMaxMs = 8_000 });
        _world.Until(() => a.Consumer.Assignment.Count == 2 && b.Consumer.Assignment.Count == 2);
        a.Stall();
        _world.UntilShared("t-0 t-1 t-2 t-3", b);
        a.Heard.Clear();
        _world.Run(() => a.Consumer.Poll(1_000));
        Assert.StartsWith("!", a.Heard[0]);
        _world.Do(a.Resume);
        _world.Until(() => a.Consumer.Assignment.Count == 2 && b.Consumer.Assignment.Count == 2);
    }

    [Fact]
    public void An_instance_keeps_its_partitions_and_fences_the_one_that_had_its_place()
    {
        var options = GroupWorld.Options with { InstanceId = "i" };
        var a = _world.Join(options);
        var b = _world.Join(GroupWorld.Options);
        _world.UntilShared("t-0 t-1|t-2 t-3", a, b);
        b.Heard.Clear();
        var again = _world.Join(options);
        _world.UntilShared("t-0 t-1", again);
        _world.Until(() => a.Errors.Count > 0);
        Assert.Equal(ErrorCode.FencedInstanceId, a.Errors[0]);
        Assert.Equal("", a.Share);
        Assert.Empty(b.Heard);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void Topics_that_come_and_grow_are_shared_anew(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        var a = _world.Join(options, "t", "later");
        _world.UntilShared("t-0 t-1 t-2 t-3", a);
        _world.CreateTopic("later", 1);
        _world.UntilShared("later-0 t-0 t-1 t-2 t-3", a);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_missing_topic_is_created_for_its_first_subscriber(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        var client = _world.NewClient(createsTopics: true);
        var consumer = new GroupConsumer(client, options, new ConsumerOptions());
        _world.Do(() => consumer.Subscribe(["new"]));
        while (consumer.Assignment.Count == 0)
        {
            Assert.Equal(ErrorCode.None, _world.Run(() => consumer.Poll(500)).Error);
        }
        Assert.Equal([new TopicPartition("new", 0)], consumer.Assignment);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_topic_that_is_gone_holds_up_neither_commits_nor_the_group(GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        _world.CreateTopic("gone", 1);
        var a = _world.Join(options, "t", "gone");
        _world.UntilShared("gone-0 t-0 t-1 t-2 t-3", a);
        _world.Produce(0, "a");
        _world.Until(() => a.Values.Count == 1);
        _world.DeleteTopic("gone");

        var leftAt = _world.Shard.Now;
        _world.Run(a.Leave);
        Assert.InRange(_world.Shard.Now.MsSince(leftAt), 0, 1_000);
        var client = _world.NewClient();
        var committed = _world.Run(() => new Admin(client).ListGroupOffsets("g", 5_000));
        Assert.Equal(new Offset(1), committed.Offsets[First].Offset);
        _world.Do(client.Close);
    }

    [Fact]
    public void Partitions_that_are_named_are_read_from_where_the_group_is_or_as_it_says()
    {
        _world.Produce(0, "a", "b", "c");
        var client = _world.NewClient();
        var options = GroupWorld.Options with { OffsetReset = OffsetReset.None, AutoCommit = false };
        var reader = new GroupConsumer(client, options, new ConsumerOptions());
        _world.Do(() => reader.Assign([First, Second]));
        Assert.Equal(ErrorCode.OffsetOutOfRange, _world.Run(() => reader.Poll(5_000)).Error);

        var committed = new SortedDictionary<TopicPartition, OffsetAndMetadata>
        {
            [First] = new(new Offset(1), new LeaderEpoch(0), "words"),
        };
        Assert.True(_world.Run(() => reader.Commit(committed, 5_000)).IsOk);
        Assert.Equal("words", _world.Run(() => reader.Committed([First], 5_000)).Offsets[First].Metadata);
        _world.Do(() => reader.Assign([]));
        _world.Do(() => reader.Assign([First]));
        Assert.Equal(["b", "c"], ReadTwo(reader));

        _world.Do(() => reader.Pause(First));
        _world.Do(() => reader.Seek(First, Offset.Zero));
        Assert.True(_world.Run(() => reader.Poll(1_000)).IsNothing);
        _world.Do(() => reader.Resume(First));
        Assert.Equal(["a", "b"], ReadTwo(reader));
        _world.Do(client.Close);
    }

    /// <summary>Its commit would count as that of a consumer with manually assigned partitions.</summary>
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_member_that_is_out_of_the_group_does_not_set_back_what_others_have_read(
        GroupProtocol protocol)
    {
        var options = GroupWorld.Options with { Protocol = protocol };
        _world.Produce(0, "a", "b");
        var late = _world.Join(options with { PollIntervalMaxMs = 2_000, AutoCommit = false });
        _world.Until(() => late.Values.Count == 2);
        late.Stall();
        var other = _world.Join(options);
        _world.UntilShared("t-0 t-1 t-2 t-3", other);
        _world.Produce(0, "c");
        _world.Until(() => other.Values.Contains("c"));
        _world.Run(other.Leave);

        var refused = _world.Run(() => late.Consumer.Commit(5_000));
        Assert.Equal(new CommitResult(ErrorCode.UnknownMemberId, MayBeStored: false), refused);
        Assert.False(_world.Run(late.Consumer.CommitAsync).IsOk);
        var found = _world.Run(() => late.Consumer.Committed([First], 5_000));
        Assert.Equal(3, found.Offsets[First].Offset.Value);
    }

    /// <summary>The earlier one may still wait to try again when the later one finds a coordinator.</summary>
    [Fact]
    public void Of_two_commits_the_later_one_counts_also_while_the_coordinator_is_away()
    {
        var client = _world.NewClient();
        var reader = new GroupConsumer(client, GroupWorld.Options, new ConsumerOptions());
        for (var round = 1; round <= 10; round++)
        {
            var results = new List<CommitResult>();
            _world.CrashBroker();
            _world.Do(() => _ = Commit(2 * round));
            _world.Pass(5 * round);
            _world.Do(() => _ = Commit(2 * round + 1));
            _world.Until(() => results.Count == 2);

            Assert.All(results, static result => Assert.True(result.IsOk));
            var found = _world.Run(() => reader.Committed([First], 5_000));
            Assert.Equal(2 * round + 1, found.Offsets[First].Offset.Value);

            async EngineTask Commit(long offset) => results.Add(await reader.Commit(
                new() { [First] = new(new Offset(offset), new LeaderEpoch(0), "") }, 20_000));
        }
        _world.Do(client.Close);
    }

    private List<string> ReadTwo(GroupConsumer reader)
    {
        var values = new List<string>();
        while (values.Count < 2)
        {
            var poll = _world.Run(() => reader.Poll(5_000));
            Assert.False(poll.IsNothing);
            values.AddRange(poll.Records.Select(static record =>
                Encoding.UTF8.GetString(record.Value!.Value.Span)));
        }
        return values[..2];
    }
}
