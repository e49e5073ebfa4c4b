using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Tests groups through a whole node. The group logic itself is tested without a node.</summary>
public sealed class GroupRequestsTests
{
    private readonly NodeBench _bench = new(1);

    [Fact]
    public void A_committed_offset_can_be_fetched_and_no_buffer_stays_behind()
    {
        var client = ConnectWhenLoaded();
        Assert.Equal(ErrorCode.None, Commit(client, offset: 1));
        _bench.RunForMs(1_000);
        var before = _bench.BrokerLeases;

        for (var offset = 2; offset <= 10; offset++)
        {
            Assert.Equal(ErrorCode.None, Commit(client, offset));
        }
        _bench.RunForMs(1_000);

        Assert.Equal(before, _bench.BrokerLeases);
        var asked = new OffsetFetchRequest
        {
            GroupId = "g",
            Topics = [new() { Name = "t", PartitionIndexes = [0] }],
        };
        var found = _bench.Ask<OffsetFetchResponse>(client, asked, 5).Topics[0].Partitions[0];
        Assert.Equal((ErrorCode.None, 10L), (found.ErrorCode, found.CommittedOffset));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    [InlineData(7, 0)]
    public void Who_asks_the_wrong_broker_for_offsets_hears_no_more_than_that(short version, int topicCount)
    {
        var asked = new OffsetFetchRequest
        {
            GroupId = "g",
            Topics = [new() { Name = "t", PartitionIndexes = [0] }],
        };
        var answer = _bench.Ask<OffsetFetchResponse>(_bench.Connect(), asked, version);
        Assert.Equal(topicCount, answer.Topics.Count);
        Assert.Equal(
            ErrorCode.NotCoordinator,
            version == 1 ? answer.Topics[0].Partitions[0].ErrorCode : answer.ErrorCode);
    }

    [Fact]
    public void A_member_is_described_with_what_it_has_still_to_give_up()
    {
        var client = ConnectWhenLoaded();
        _bench.CreateTopic(client, "two", 2);
        var epoch = Heartbeat(client, "a", 0, "two").MemberEpoch;
        _bench.RunForMs(2_000);
        Heartbeat(client, "b", 0, "two");
        Assert.Single(Heartbeat(client, "a", epoch).Assignment!.TopicPartitions[0].Partitions);

        var asked = new ConsumerGroupDescribeRequest { GroupIds = ["g"] };
        var group = _bench.Ask<ConsumerGroupDescribeResponse>(client, asked, 1).Groups[0];
        var member = group.Members.Single(static one => one.MemberId == "a");
        Assert.Equal(2, member.Assignment.TopicPartitions[0].Partitions.Count);
        Assert.Single(member.TargetAssignment.TopicPartitions[0].Partitions);
    }

    [Fact]
    public void A_commit_that_gets_nowhere_is_answered_after_offsets_commit_timeout_ms()
    {
        var client = ConnectWhenLoaded();
        var faults = new StallingDisk { IsStalled = true };
        _bench.World.Node(new NodeId(1)).Disks[0].Faults = faults;
        var sentAt = _bench.World.Now;

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Commit(client, offset: 1));
        Assert.InRange(_bench.World.Now.MsSince(sentAt), 5_000, 5_100);
        faults.IsStalled = false;
        _bench.RunForMs(30_000);
        Assert.Equal(ErrorCode.None, Commit(client, offset: 2));
    }

    [Fact]
    public void A_group_with_the_longest_name_that_can_be_sent_is_described_as_missing()
    {
        var client = ConnectWhenLoaded();
        var id = new string('g', Limits.StringMaxBytes);

        var request = new DescribeGroupsRequest { Groups = [id] };
        var answer = _bench.Ask<DescribeGroupsResponse>(client, request, 6).Groups[0];

        Assert.Equal((id, ErrorCode.GroupIdNotFound), (answer.GroupId, answer.ErrorCode));
    }

    [Fact]
    public void An_instance_with_the_longest_name_that_can_be_sent_joins()
    {
        var client = ConnectWhenLoaded();
        var join = new JoinGroupRequest
        {
            GroupId = "g",
            GroupInstanceId = new string('語', Limits.StringMaxBytes / 3),
            SessionTimeoutMs = 10_000,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range" }],
        };

        Assert.Equal(ErrorCode.None, _bench.Ask<JoinGroupResponse>(client, join, 5).ErrorCode);
    }

    /// <summary>Kafka once told what the first piece of a long log said (KAFKA-5600).</summary>
    [Fact]
    public void An_offset_is_told_when_all_of_a_long_log_is_read()
    {
        const int Last = 40;
        var client = ConnectWhenLoaded();
        _bench.CreateTopic(client, "wide", 100);
        for (var offset = 1; offset <= Last; offset++)
        {
            Assert.Equal(ErrorCode.None, Commit(client, offset, "wide", 100, new string('m', 4_000)));
        }
        _bench.Crash(CrashKind.Process);
        _bench.Restart();

        client = _bench.Connect();
        var asked = new OffsetFetchRequest
        {
            GroupId = "g",
            Topics = [new() { Name = "wide", PartitionIndexes = [0] }],
        };
        var refused = 0;
        for (var i = 0; i < 1_000; i++)
        {
            var answer = _bench.Ask<OffsetFetchResponse>(client, asked, 5);
            refused += answer.ErrorCode == ErrorCode.CoordinatorLoadInProgress ? 1 : 0;
            Assert.True(
                answer.ErrorCode != ErrorCode.None || answer.Topics[0].Partitions[0].CommittedOffset == Last);
        }
        Assert.InRange(refused, 1, 999);
    }

    [Fact]
    public void Only_offsets_of_partitions_that_there_are_can_be_deleted()
    {
        var client = ConnectWhenLoaded();
        Commit(client, offset: 1);
        var request = new OffsetDeleteRequest
        {
            GroupId = "g",
            Topics =
            [
                new() { Name = "t", Partitions = [new(), new() { PartitionIndex = 7 }] },
                new() { Name = "nowhere", Partitions = [new()] },
            ],
        };

        var answers = _bench.Ask<OffsetDeleteResponse>(client, request, 0).Topics
            .SelectMany(static topic => topic.Partitions).Select(static one => one.ErrorCode);
        Assert.Equal(
            [ErrorCode.None, ErrorCode.UnknownTopicOrPartition, ErrorCode.UnknownTopicOrPartition], answers);
    }

    /// <summary>They may read any topic.</summary>
    [Fact]
    public void No_offset_of_members_with_an_unknown_subscription_can_be_deleted()
    {
        var client = ConnectWhenLoaded();
        var join = new JoinGroupRequest
        {
            GroupId = "g",
            GroupInstanceId = "i",
            SessionTimeoutMs = 10_000,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range", Metadata = new byte[] { 1 } }],
        };
        Assert.Equal(ErrorCode.None, _bench.Ask<JoinGroupResponse>(client, join, 5).ErrorCode);

        var request = new OffsetDeleteRequest
        {
            GroupId = "g",
            Topics = [new() { Name = "t", Partitions = [new()] }],
        };
        var answer = _bench.Ask<OffsetDeleteResponse>(client, request, 0);
        Assert.Equal(ErrorCode.None, answer.ErrorCode);
        Assert.Equal(ErrorCode.GroupSubscribedToTopic, answer.Topics[0].Partitions[0].ErrorCode);
    }

    /// <summary>By String.hashCode of Java; that of the second name is the least of all numbers.</summary>
    [Theory]
    [InlineData("g", 3)]
    [InlineData("polygenelubricants", 0)]
    public void A_group_is_where_Kafka_looks_for_it(string group, int partition) =>
        Assert.Equal(partition, GroupCoordinator.PartitionOf(group, 50));

    /// <summary>There is a topic, and that of the offsets, whose partitions are all loaded.</summary>
    private RawClient ConnectWhenLoaded()
    {
        var client = _bench.Connect();
        _bench.CreateTopic(client, "t");
        _ = _bench.Ask<FindCoordinatorResponse>(client, new FindCoordinatorRequest { Key = "g" }, 3);
        _bench.RunForMs(1_000);
        return client;
    }

    private ConsumerGroupHeartbeatResponse Heartbeat(
        RawClient client, string member, int epoch, params string[] topics)
    {
        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = "g",
            MemberId = member,
            MemberEpoch = epoch,
            RebalanceTimeoutMs = epoch == 0 ? 30_000 : -1,
            SubscribedTopicNames = topics.Length > 0 ? [.. topics] : null,
            TopicPartitions = epoch == 0 ? [] : null,
        };
        return _bench.Ask<ConsumerGroupHeartbeatResponse>(client, request, 1);
    }

    private ErrorCode Commit(
        RawClient client, long offset, string topic = "t", int partitions = 1, string metadata = "")
    {
        var request = new OffsetCommitRequest
        {
            GroupId = "g",
            Topics =
            [
                new()
                {
                    Name = topic,
                    Partitions =
                    [
                        .. Enumerable.Range(0, partitions).Select(index => new OffsetCommitRequestPartition
                        {
                            PartitionIndex = index,
                            CommittedOffset = offset,
                            CommittedMetadata = metadata,
                        }),
                    ],
                },
            ],
        };
        return _bench.Ask<OffsetCommitResponse>(client, request, 2).Topics[0].Partitions[0].ErrorCode;
    }
}
