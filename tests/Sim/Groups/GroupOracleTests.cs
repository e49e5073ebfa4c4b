using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Groups;

/// <summary>A coordinator says of a group what cannot be: each promise is broken once.</summary>
public sealed class GroupOracleTests
{
    private const int Generation = 1;
    private const int Offset = 7;

    private readonly WatchedGroups _groups = new(nodes: 1);

    public GroupOracleTests()
    {
        _groups.Share();
        foreach (var member in _groups.Members)
        {
            Assert.Equal(ErrorCode.None, _groups.Commit(member, Offset, Generation));
        }
        Assert.Null(_groups.Bench.World.Violation);
    }

    [Theory]
    [InlineData(Generation, false, null)]
    [InlineData(Generation, true, "G1")]        // it was assigned already
    [InlineData(Generation + 1, true, "G1")]
    [InlineData(Generation - 1, false, "G3")]
    [InlineData(Generation + 1, false, "G6")]    // the coordinator itself is not there
    public void A_generation_is_told_once_and_gives_each_partition_to_one_member(
        int generation, bool isSamePart, string? expected)
    {
        var known = _groups.Assigned;
        var told = new GroupMetadataValue
        {
            ProtocolType = known.ProtocolType,
            Protocol = known.Protocol,
            Leader = known.Leader,
            CurrentStateTimestamp = known.CurrentStateTimestamp,
            Generation = generation,
            Members =
            [
                .. known.Members.Select(member => new GroupMetadataValueMemberMetadata
                {
                    MemberId = member.MemberId,
                    ClientId = member.ClientId,
                    ClientHost = member.ClientHost,
                    RebalanceTimeout = member.RebalanceTimeout,
                    SessionTimeout = member.SessionTimeout,
                    Subscription = member.Subscription,
                    Assignment = isSamePart ? known.Members[0].Assignment : member.Assignment,
                }),
            ],
        };
        Write(new GroupRecord(new GroupMetadataKey { Group = WatchedGroups.Group }, told, 3));
        Assert.Equal(expected, _groups.Broken);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "G2")]
    public void A_partition_is_given_up_before_another_has_it(bool isGivenUp, string? expected)
    {
        var mine = new ConsumerGroupCurrentMemberAssignmentValueTopicPartitions
        {
            TopicId = new Uuid(1, 1),
            Partitions = [0],
        };
        Write(OfConsumer("a", new() { PartitionsPendingRevocation = isGivenUp ? [] : [mine] }));
        Assert.Null(_groups.Broken);
        Write(OfConsumer("b", new() { MemberEpoch = 2, AssignedPartitions = [mine] }));
        Assert.Equal(expected, _groups.Broken);
    }

    [Theory]
    [InlineData(Generation, true, null)]
    [InlineData(Generation + 1, true, null)]    // members learn of it before its assignment is written
    [InlineData(Generation - 1, true, "G4")]
    [InlineData(Generation, false, "G4")]
    public void Only_members_of_the_generation_commit(int generation, bool isMember, string? expected)
    {
        var id = isMember ? _groups.Members[0].Id : "somebody";
        _groups.Emit(new OffsetCommitAccepted(WatchedGroups.Group, id, generation, []));
        Assert.Equal(expected, _groups.Broken);
    }

    [Theory]
    [InlineData(4, 0, null)]
    [InlineData(4, 1, "G4")]    // it has got that later
    [InlineData(4, 2, "G4")]
    [InlineData(6, 2, null)]    // being revoked, so no other member owns it yet
    [InlineData(7, 0, "G4")]
    public void A_consumer_commits_for_what_it_had_in_its_epoch(int epoch, int partition, string? expected)
    {
        var has = new ConsumerGroupCurrentMemberAssignmentValueTopicPartitions
        {
            TopicId = new Uuid(1, 1),
            Partitions = [0, 1],
            AssignmentEpochs = [3, 5],
        };
        var givesUp = new ConsumerGroupCurrentMemberAssignmentValueTopicPartitions
        {
            TopicId = new Uuid(1, 1),
            Partitions = [2],
            AssignmentEpochs = [5],
        };
        var group = new ConsumerGroupMetadataKey { GroupId = "c" };
        Write(new GroupRecord(group, new ConsumerGroupMetadataValue { Epoch = 6 }));
        Write(OfConsumer("a", new()
        {
            MemberEpoch = 6,
            AssignedPartitions = [has],
            PartitionsPendingRevocation = [givesUp],
        }));
        _groups.Emit(new OffsetCommitAccepted(
            "c", "a", epoch, [new TopicIdPartition(new Uuid(1, 1), partition)]));
        Assert.Equal(expected, _groups.Broken);
    }

    [Theory]
    [InlineData(Offset + 1, "G5")]
    [InlineData(null, "G8")]
    public void An_offset_is_what_was_committed_last_and_stays_while_it_is_used(int? offset, string expected)
    {
        var key = new OffsetCommitKey { Group = WatchedGroups.Group, Topic = "t", Partition = 0 };
        Write(new GroupRecord(key, offset is { } at ? new OffsetCommitValue { Offset = at } : null, 3));
        Assert.Equal(expected, _groups.Broken);
    }

    [Fact]
    public void Old_offsets_stay_while_the_group_rebalances()
    {
        MakeOffsetsOld();
        _groups.Members[0].Join(_groups.Connect());
        _groups.Bench.Until(() => _groups.Table.Find(WatchedGroups.Group)!.Members.IsRebalancing);
        Forget();
        Assert.Equal("G8", _groups.Broken);
        Assert.Contains("the group is rebalancing", _groups.Bench.World.Violation!.Promise.Words);
    }

    [Theory]
    [InlineData(59_000, "G8")]
    [InlineData(61_000, "G5")]    // they may go, and the coordinator still has them
    public void Old_offsets_stay_for_a_while_after_the_last_member_has_left(long emptyForMs, string expected)
    {
        MakeOffsetsOld();
        _groups.Leave();
        _groups.Bench.World.Node(_groups.Coordinator).WallOffsetMs += emptyForMs;
        Forget();
        Assert.Equal(expected, _groups.Broken);
    }

    [Theory]
    [InlineData(Offset, null)]
    [InlineData(-1, "G7")]
    public void A_group_that_has_an_offset_is_never_said_to_have_none(long offset, string? expected)
    {
        _groups.Tell(_groups.Coordinator, 0, offset, _groups.Bench.World.Now);
        Assert.Equal(expected, _groups.Broken);
    }

    [Fact]
    public void Who_has_left_a_group_does_not_change_it()
    {
        _groups.Emit(new GroupsLeft(_groups.Place));
        Write(OfConsumer("a", new()));
        Assert.Equal("G7", _groups.Broken);
    }

    private static GroupRecord OfConsumer(string member, ConsumerGroupCurrentMemberAssignmentValue value) =>
        new(new ConsumerGroupCurrentMemberAssignmentKey { GroupId = "c", MemberId = member }, value);

    private void MakeOffsetsOld() => _groups.Bench.World.Node(_groups.Coordinator).WallOffsetMs += 600_000;

    private void Forget() => Write(new GroupRecord(
        new OffsetCommitKey { Group = WatchedGroups.Group, Topic = "t", Partition = 0 }, null, 3));

    private void Write(GroupRecord record) =>
        _groups.Emit(new GroupRecordsWritten(_groups.Place, [record], _groups.Table));
}
