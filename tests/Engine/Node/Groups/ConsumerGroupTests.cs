using Testbed.Node.Groups;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>Members that the broker assigns to (KIP-848).</summary>
public sealed class ConsumerGroupTests
{
    private readonly GroupBench _bench = new();
    private readonly BenchConsumer _first;
    private readonly BenchConsumer _second;

    public ConsumerGroupTests()
    {
        _bench.Topics.Put("t", 4);
        (_first, _second) = (new BenchConsumer(_bench, "a"), new BenchConsumer(_bench, "b"));
    }

    private ConsumerMembers Members => (ConsumerMembers)_bench.Groups.Find(GroupBench.Id)!.Members;

    [Fact]
    public void A_partition_goes_to_its_new_reader_when_the_old_one_says_that_it_has_given_it_up()
    {
        _first.Beat();
        Assert.Equal("0,1,2,3", _first.Parts);
        _second.Beat();
        _bench.PassMs(1_000);    // the second one counts from now on
        _first.IsSlow = true;
        _first.Beat();
        for (var i = 0; i < 5; i++)
        {
            _second.Beat();
            _first.Beat();
            Assert.Equal(("0,1,2,3", ""), (_first.Parts, _second.Parts));
        }

        _first.Reconcile();
        _second.Beat();
        Assert.Equal(("0,1", ""), (_first.Parts, _second.Parts));
        _first.Beat();
        _second.Beat();
        Assert.Equal(("0,1", "2,3"), (_first.Parts, _second.Parts));
        Assert.Equal("Stable", Members.StateName);
    }

    [Fact]
    public void Who_does_not_give_up_in_time_is_out_though_it_is_heard_of()
    {
        _first.Beat();
        _second.Beat();
        _bench.PassMs(1_000);
        _first.IsSlow = true;
        for (var i = 0; i < 6; i++)
        {
            Assert.Equal(ErrorCode.None, _first.Beat());
            _bench.PassMs(5_000);
        }

        Assert.Equal(ErrorCode.UnknownMemberId, _first.Beat());
        _second.Beat();
        Assert.Equal("0,1,2,3", _second.Parts);
    }

    [Fact]
    public void Nothing_is_told_before_it_is_committed()
    {
        _bench.IsHeld = true;
        var heard = new Heard<HeartbeatResult>();
        _bench.Groups.ConsumerHeartbeat(
            GroupBench.Id,
            new HeartbeatCommand { MemberId = "a", MemberEpoch = 0, Topics = ["t"], RebalanceTimeoutMs = 1 },
            heard.Hear);
        Assert.Null(heard.Answer);

        _bench.Commit();
        Assert.Equal(4, heard.Answer!.Assignment!.Count);
    }

    [Fact]
    public void Offsets_count_that_were_read_since_the_member_got_their_partition()
    {
        var topic = _bench.Topics.Find("t")!.Id;
        _first.Beat();
        var before = _first.Epoch;
        _second.Beat();
        _bench.PassMs(1_000);
        _first.Beat();
        _first.Beat();
        Assert.True(_first.Epoch > before);

        Assert.Equal(ErrorCode.None, _first.CheckCommit(before, new TopicIdPartition(topic, 0)));
        Assert.Equal(ErrorCode.StaleMemberEpoch, _first.CheckCommit(before, new TopicIdPartition(topic, 3)));
        _second.Beat();
        Assert.Equal(ErrorCode.StaleMemberEpoch, _second.CheckCommit(before, new TopicIdPartition(topic, 3)));
        Assert.Equal(ErrorCode.StaleMemberEpoch, _second.CheckCommit(_second.Epoch + 1));
    }

    [Fact]
    public void An_instance_that_is_away_keeps_its_partitions_until_its_session_ends()
    {
        var instance = new BenchConsumer(_bench, "c", "i");
        instance.Beat();
        var taken = new BenchConsumer(_bench, "d", "i");
        Assert.Equal(ErrorCode.UnreleasedInstanceId, taken.Beat());

        instance.Leave(forAWhile: true);
        Assert.Equal(ErrorCode.None, taken.Beat());
        Assert.Equal("0,1,2,3", taken.Parts);
        taken.Leave(forAWhile: true);
        _bench.PassMs(45_001);
        _first.Beat();
        Assert.Equal("0,1,2,3", _first.Parts);
    }

    [Fact]
    public void An_instance_that_is_away_has_nothing_to_give_up()
    {
        var instance = new BenchConsumer(_bench, "c", "i");
        instance.Beat();
        _first.Beat();
        _bench.PassMs(1_000);
        instance.IsSlow = true;
        instance.Beat();    // it is to give up a half within 30 s
        instance.Leave(forAWhile: true);
        _bench.PassMs(40_000);

        Assert.Equal("c", Members.Group.MemberOf("i"));
    }

    [Fact]
    public void Topics_that_come_grow_and_go_are_shared_anew()
    {
        _first.Pattern = "new-.*";
        _first.Beat();
        Change(_bench.Topics.Put("t", 5));
        Change(_bench.Topics.Put("new-1", 1));
        Change(_bench.Topics.Put("other", 1));
        Assert.Equal(6, _first.Owned.Count);

        _bench.Topics.Delete("t");
        Change();
        Assert.Equal("new-1", _bench.Topics.Find(Assert.Single(_first.Owned).Topic)!.Name);
    }

    [Fact]
    public void The_last_member_that_leaves_leaves_an_empty_group_in_which_nothing_is_to_do()
    {
        _first.Beat();
        _first.Leave();

        Assert.Equal("Empty", Members.StateName);
        Assert.Equal(Members.Group.Epoch, Members.Group.AssignmentEpoch);
        _bench.Groups.Delete(_bench.Groups.Find(GroupBench.Id)!, static _ => { });
        Assert.Empty(GroupLog.Replay(_bench, isCompacted: false).All);
        Assert.Empty(GroupLog.Replay(_bench, isCompacted: true).All);
    }

    [Fact]
    public void The_times_at_which_a_group_is_looked_at_do_not_pile_up()
    {
        _first.Beat();
        for (var i = 0; i < 20; i++)
        {
            var other = new BenchConsumer(_bench, $"b{i}");
            other.Beat();
            _bench.PassMs(3_000);
            other.Leave();
            _first.Beat();
        }
        for (var i = 0; i < 100; i++)
        {
            _bench.PassMs(3_000);
            _first.Beat();
        }
        Assert.InRange(_bench.DueCount, 1, 3);
    }

    private void Change(params GroupTopic[] topics)
    {
        _bench.Groups.OnTopicsChanged(topics);
        _bench.PassMs(1_000);
        _first.Beat();
        _first.Beat();
    }
}
