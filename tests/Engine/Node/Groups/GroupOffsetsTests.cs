using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>Tests the committed offsets of groups, and that the coordinator's log matches them.</summary>
public sealed class GroupOffsetsTests
{
    private const long DayMs = 86_400_000;

    private readonly GroupBench _bench = new();

    [Fact]
    public void Only_a_member_of_the_generation_commits()
    {
        var first = _bench.Begin();
        Assert.Equal(ErrorCode.None, _bench.CommitOffset(first, 5));
        Assert.Equal(ErrorCode.UnknownMemberId, _bench.CommitOffset(null, 6));
        _bench.Join();
        var again = _bench.Join(first.MemberId).Answer!;

        Assert.Equal(ErrorCode.IllegalGeneration, _bench.CommitOffset(first, 7));
        Assert.Equal(ErrorCode.RebalanceInProgress, _bench.CommitOffset(again, 8));
        Assert.Equal(5, _bench.Offset());
    }

    [Fact]
    public void An_offset_without_a_topic_id_is_deleted_with_its_topic()
    {
        var id = _bench.Topics.Put("t", 1).Id;
        _bench.Topics.Put("kept", 1);
        _bench.CommitOffset(null, 5);
        _bench.CommitOffset(null, 6, "kept");
        _bench.Topics.Delete("t");
        _bench.Groups.Offsets.ForgetTopics(new SortedSet<Uuid> { id });

        Assert.Null(_bench.Offset());
        Assert.Equal(6, _bench.Offset("kept"));
    }

    /// <summary>An instance may read partitions of its own choice.</summary>
    [Fact]
    public void Who_has_no_generation_commits_while_the_group_has_no_members()
    {
        Assert.Equal(ErrorCode.None, _bench.CommitOffset(null, 5));
        Assert.Equal(ErrorCode.None, _bench.CheckCommit("", "i", -1));
        Assert.Equal(ErrorCode.None, _bench.CheckCommit("was", null, -1));
        Assert.Equal(ErrorCode.None, _bench.CheckCommit("was", "i", -1));
        Assert.Equal(ErrorCode.UnknownMemberId, _bench.CheckCommit("was", null, 1));
        _bench.Begin();
        Assert.Equal(ErrorCode.UnknownMemberId, _bench.CheckCommit("", "i", -1));
        Assert.Equal(ErrorCode.UnknownMemberId, _bench.CheckCommit("was", null, -1));
    }

    [Fact]
    public void A_group_whose_last_offset_is_deleted_stays_until_it_expires()
    {
        _bench.CommitOffset(null, 5);
        _bench.Groups.Offsets.Delete(
            _bench.Groups.Find(GroupBench.Id)!, [new TopicPartition("t", 0)], static _ => { });

        Assert.True(_bench.Groups.Find(GroupBench.Id)!.Members.IsEmpty);
        Assert.Equal(
            GroupLog.Describe(_bench.Groups), GroupLog.Describe(GroupLog.Replay(_bench, isCompacted: true)));
        _bench.Groups.Expire();
        Assert.Empty(_bench.Groups.All);
        Assert.Empty(GroupLog.Replay(_bench, isCompacted: false).All);
    }

    [Theory]
    [InlineData(false, ErrorCode.IllegalGeneration)]
    [InlineData(true, ErrorCode.GroupIdNotFound)]
    public void A_member_of_a_group_that_is_not_there_hears_so_as_far_as_it_understands(
        bool knowsEpochs, ErrorCode expected)
    {
        var wish = new CommitCommand { MemberId = "was", Generation = 1, KnowsEpochs = knowsEpochs };
        Assert.Equal(expected, _bench.Groups.Offsets.CheckCommit("none", wish));
    }

    [Fact]
    public void Offsets_of_a_topic_that_was_deleted_while_nobody_had_the_group_are_forgotten()
    {
        var topic = _bench.Topics.Put("t", 1);
        var committed = new CommittedOffset(5, -1, "", _bench.WallMs, topic.Id);
        _bench.Groups.Offsets.Commit(
            GroupBench.Id, [(new TopicPartition("t", 0), committed)], static _ => { });
        _bench.Topics.Delete("t");
        var loaded = new GroupBench { Topics = _bench.Topics };
        _bench.Records.ForEach(record => loaded.Groups.Replay.Add(record.Key, record.Value));
        loaded.Groups.OnLoaded();

        loaded.Topics.Put("t", 1);    // another of the same name
        Assert.Null(loaded.Offset());
    }

    [Fact]
    public void Offsets_go_a_week_after_the_last_member_and_not_while_it_reads_the_topic()
    {
        var member = _bench.Begin();
        _bench.CommitOffset(member, 5);
        _bench.CommitOffset(member, 6, topic: "left");
        for (var hour = 0; hour < 8 * 24; hour++)
        {
            for (var i = 0; i < 400; i++)
            {
                _bench.PassMs(9_000);
                _bench.Heartbeat(member);
            }
        }
        _bench.Groups.Expire();
        Assert.Equal((5, null), (_bench.Offset(), _bench.Offset("left")));

        _bench.Groups.Classic.Leave(GroupBench.Id, [(member.MemberId, null)]);
        _bench.PassMs(6 * DayMs);
        _bench.Groups.Expire();
        Assert.Equal(5, _bench.Offset());
        _bench.PassMs(DayMs);
        _bench.Groups.Expire();
        Assert.Null(_bench.Groups.Find(GroupBench.Id));
    }

    [Fact]
    public void No_offset_goes_while_members_join_anew()
    {
        var first = _bench.Begin();
        _bench.CommitOffset(first, 5, topic: "other");
        for (var i = 0; i < 8 * (int)(DayMs / 9_000); i++)
        {
            _bench.PassMs(9_000);
            _bench.Heartbeat(first);
        }
        _bench.Join();
        _bench.Groups.Expire();
        Assert.Equal(5, _bench.Offset("other"));

        var again = _bench.Join(first.MemberId).Answer!;
        _bench.Groups.Expire();
        Assert.Equal(5, _bench.Offset("other"));
        _bench.Sync(again);
        _bench.Groups.Expire();
        Assert.Null(_bench.Offset("other"));
    }

    [Fact]
    public void Many_offsets_do_not_make_one_batch_and_a_partition_named_twice_makes_one_record()
    {
        const int Partitions = 3 * Limits.OffsetsPerWrite;
        var offsets = Enumerable.Range(0, 2 * Partitions).Select(index => (
            new TopicPartition("t", index % Partitions),
            new CommittedOffset(index, -1, "", _bench.WallMs, Uuid.Zero))).ToList();
        var heard = new Heard<object>();
        _bench.Groups.Offsets.Commit(GroupBench.Id, offsets, error => heard.Hear(error));

        Assert.Equal(ErrorCode.None, heard.Answer);
        Assert.Equal(Partitions, _bench.Records.Count);
        Assert.Equal(Partitions, _bench.Offset());
        _bench.Groups.Delete(_bench.Groups.Find(GroupBench.Id)!, static _ => { });
        Assert.Empty(GroupLog.Replay(_bench, isCompacted: false).All);
        Assert.Equal(Limits.OffsetsPerWrite, _bench.LargestWrite);
    }

    /// <summary>Also where only the newest record of each key is left.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replaying_the_log_gives_the_same_groups(bool isCompacted)
    {
        for (var seed = 1UL; seed <= 200; seed++)
        {
            var bench = new GroupBench();
            Use(bench, new Prng(seed));

            Assert.Equal(
                GroupLog.Describe(bench.Groups), GroupLog.Describe(GroupLog.Replay(bench, isCompacted)));
        }
    }

    [Fact]
    public void Sessions_begin_when_all_of_the_log_is_there()
    {
        var member = _bench.Begin();
        _bench.CommitOffset(member, 5);
        _bench.Groups.Offsets.Delete(
            _bench.Groups.Find(GroupBench.Id)!, [new TopicPartition("t", 0)], static _ => { });
        var loaded = new GroupBench();
        foreach (var record in _bench.Records)
        {
            loaded.Groups.Replay.Add(record.Key, record.Value);
            loaded.PassMs(1);
        }
        loaded.Groups.OnLoaded();

        Assert.Equal(ErrorCode.None, loaded.Heartbeat(member));
        loaded.PassMs(10_001);
        Assert.Equal(ErrorCode.UnknownMemberId, loaded.Heartbeat(member));
    }

    /// <summary>Members come and go, commit and are silent, until all is calm.</summary>
    private static void Use(GroupBench bench, Prng random)
    {
        var members = new List<Heard<GroupJoinResult>>();
        for (var i = 0; i < 40; i++)
        {
            var known = members.Count == 0 ? null : members[random.Below(members.Count)].Answer;
            switch (random.Below(6))
            {
                case 0:
                    members.Add(bench.Join(instance: random.Chance(1, 3) ? $"i{random.Below(2)}" : null));
                    break;
                case 1 when known is not null:
                    members.Add(bench.Join(known.MemberId));
                    break;
                case 2 when known is not null:
                    var parts = members.Select(one => $"{one.Answer?.MemberId}={random.Below(9)}");
                    bench.Sync(known, [.. parts]);
                    break;
                case 3:
                    bench.CommitOffset(known, random.Below(100), $"t{random.Below(3)}");
                    break;
                case 4 when known is not null && random.Chance(1, 3):
                    bench.Groups.Classic.Leave(GroupBench.Id, [(known.MemberId, null)]);
                    break;
                default:
                    bench.PassMs(random.Below(9_000));
                    break;
            }
        }
        bench.PassMs(120_000);
        bench.Begin("last");
    }
}
