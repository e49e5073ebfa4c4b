using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>Share groups and streams groups that Kafka has stored.</summary>
public sealed class ReservedGroupTests
{
    private const string Id = GroupBench.Id;

    [Theory]
    [InlineData("share")]
    [InlineData("streams")]
    public void No_consumer_gets_the_id_and_nothing_is_written(string type)
    {
        var bench = Loaded(type);
        var heard = new Heard<HeartbeatResult>();
        bench.Groups.ConsumerHeartbeat(Id, new() { MemberId = "c", MemberEpoch = 0 }, heard.Hear);
        bench.Groups.Expire();

        Assert.Equal(ErrorCode.GroupIdNotFound, heard.Answer!.Error);
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, bench.Join().Answer!.Error);
        Assert.Equal(type, bench.Groups.All.Single().Members.GroupType);
        Assert.Single(bench.Records);
    }

    [Theory]
    [InlineData("share", 14, 13, 12, 10, 15, 11)]
    [InlineData("streams", 22, 21, 20, 19, 23, 17)]
    public void Deleting_the_group_frees_its_id(string type, params int[] tombstones)
    {
        var bench = Loaded(type);
        bench.Groups.Delete(bench.Groups.Find(Id)!, static _ => { });

        Assert.Equal(tombstones, bench.Records.Skip(1).Select(static it => (int)it.Key.RecordType));
        Assert.Equal(ErrorCode.None, bench.Next().Join().Answer!.Error);
    }

    [Fact]
    public void A_streams_application_continues_with_the_classic_protocol_and_its_offsets()
    {
        var bench = Loaded("streams");
        bench.Topics.Put("t", 1);
        bench.CommitOffset(null, 5);
        var join = GroupBench.Wish("", "instance", "t") with { Protocols = [new("stream", default)] };
        bench.Groups.Classic.Join(Id, join, static _ => { });

        Assert.Contains(bench.Records, static it => it is { Key: StreamsGroupMetadataKey, Value: null });
        Assert.Equal("classic", bench.Next().Groups.Find(Id)!.Members.GroupType);
        Assert.Equal(5, bench.Next().Offset());
    }

    private static GroupBench Loaded(string type)
    {
        GroupRecord record = type == "share"
            ? new(new ShareGroupMemberMetadataKey { GroupId = Id }, new ShareGroupMemberMetadataValue())
            : new(new StreamsGroupMemberMetadataKey { GroupId = Id }, new StreamsGroupMemberMetadataValue());
        var bench = new GroupBench { Records = { record } };
        bench.Groups.Replay.Add(record.Key, record.Value);
        return bench;
    }
}
