using System.Text;
using Testbed.Node.Groups;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>Members that share by the classic protocol.</summary>
public sealed class ClassicGroupTests
{
    private readonly GroupBench _bench = new();

    [Fact]
    public void A_member_is_missed_that_dies_after_a_long_wait_for_its_part()
    {
        _bench.IsHeld = true;
        var part = _bench.Sync(_bench.Join().Answer!);
        _bench.PassMs(40_000);
        _bench.Commit();
        Assert.Equal(ErrorCode.None, part.Answer!.Error);
        Assert.False(_bench.Groups.Find(GroupBench.Id)!.Members.IsEmpty);

        _bench.PassMs(20_000);

        Assert.True(_bench.Groups.Find(GroupBench.Id)!.Members.IsEmpty);
    }

    /// <summary>The next coordinator allows fewer members.</summary>
    [Fact]
    public void Of_a_group_that_is_too_large_those_stay_who_join_first()
    {
        var first = _bench.Begin();
        var second = _bench.Join();
        first = _bench.Join(first.MemberId).Answer!;
        _bench.Sync(first, $"{first.MemberId}=a", $"{second.Answer!.MemberId}=b");

        var next = _bench.Next(_bench.Terms with { MembersMax = 1 });
        Assert.Equal(ErrorCode.RebalanceInProgress, next.Heartbeat(first));
        var stays = next.Join(second.Answer.MemberId);
        Assert.Null(stays.Answer);
        Assert.Equal(ErrorCode.GroupMaxSizeReached, next.Join(first.MemberId).Answer!.Error);
        Assert.Equal((ErrorCode.None, 3), (stays.Answer!.Error, stays.Answer.Generation));
    }

    [Fact]
    public void The_first_member_leads_and_has_what_it_gives_itself()
    {
        var member = _bench.Join().Answer!;

        Assert.Equal((ErrorCode.None, 1, member.MemberId), (member.Error, member.Generation, member.Leader));
        Assert.Equal(member.MemberId, Assert.Single(member.Members).Id);
        Assert.Equal("all", Part(_bench.Sync(member, $"{member.MemberId}=all")));
        Assert.Equal(ErrorCode.None, _bench.Heartbeat(member));
    }

    [Fact]
    public void A_second_member_waits_until_the_first_joins_anew()
    {
        var first = _bench.Begin();
        var second = _bench.Join();
        Assert.Null(second.Answer);
        Assert.Equal(ErrorCode.RebalanceInProgress, _bench.Heartbeat(first));

        var again = _bench.Join(first.MemberId).Answer!;
        Assert.Equal((2, 2), (again.Generation, second.Answer!.Generation));
        Assert.Equal(2, again.Members.Count);
        Assert.Empty(second.Answer.Members);
        var waits = _bench.Sync(second.Answer);
        Assert.Null(waits.Answer);
        Assert.Equal("a", Part(_bench.Sync(again, $"{again.MemberId}=a", $"{second.Answer.MemberId}=b")));
        Assert.Equal("b", Part(waits));
        Assert.Equal(ErrorCode.IllegalGeneration, _bench.Heartbeat(first));
    }

    [Fact]
    public void Who_waits_hears_that_another_node_coordinates()
    {
        _bench.Begin();
        var joins = _bench.Join();
        Assert.Null(joins.Answer);

        _bench.Groups.OnLeft();
        Assert.Equal(ErrorCode.NotCoordinator, joins.Answer!.Error);
    }

    [Fact]
    public void Parts_are_told_when_they_are_committed()
    {
        var member = _bench.Join().Answer!;
        _bench.IsHeld = true;
        var part = _bench.Sync(member, $"{member.MemberId}=all");
        Assert.Null(part.Answer);
        Assert.Equal("CompletingRebalance", _bench.Groups.Find(GroupBench.Id)!.Members.StateName);

        _bench.Commit();
        Assert.Equal("all", Part(part));
    }

    [Fact]
    public void Who_does_not_come_again_in_time_is_out()
    {
        var first = _bench.Begin();
        var second = _bench.Join();
        for (var i = 0; i < 7; i++)
        {
            _bench.PassMs(4_500);
            _bench.Heartbeat(first);    // it is alive, and does not join
        }

        Assert.Equal((2, second.Answer!.MemberId), (second.Answer.Generation, second.Answer.Leader));
        Assert.Equal(ErrorCode.UnknownMemberId, _bench.Heartbeat(first));
    }

    [Fact]
    public void A_leader_that_dies_before_it_has_assigned_takes_nobody_with_it()
    {
        var leader = _bench.Begin();
        var joins = _bench.Join();
        _bench.Join(leader.MemberId);
        var other = joins.Answer!;
        var waits = _bench.Sync(other);    // it cannot be heard of until that is answered
        _bench.PassMs(10_001);
        Assert.Equal(ErrorCode.RebalanceInProgress, waits.Answer!.Error);

        var again = _bench.Join(other.MemberId).Answer!;
        Assert.Equal((ErrorCode.None, other.MemberId), (again.Error, again.Leader));
    }

    [Fact]
    public void An_instance_that_gives_no_time_to_rebalance_does_not_keep_its_coordinator_busy()
    {
        var first = _bench.Begin();
        var joins = _bench.Join(instance: "i", rebalanceTimeoutMs: 0);
        var again = _bench.Join(first.MemberId).Answer!;
        _bench.Sync(joins.Answer!);
        _bench.Sync(again);
        _bench.Groups.Classic.Leave(GroupBench.Id, [(first.MemberId, null)]);

        // Something that is due at once, again and again, would hold up all else.
        Assert.True(_bench.Groups.Find(GroupBench.Id)!.Members.NextDeadline > _bench.Now);
    }

    [Fact]
    public void A_session_ends_when_nobody_is_heard_of()
    {
        var member = _bench.Begin();
        _bench.PassMs(9_000);
        Assert.Equal(ErrorCode.None, _bench.Heartbeat(member));
        _bench.PassMs(9_000);
        Assert.Equal(ErrorCode.None, _bench.Heartbeat(member));
        _bench.PassMs(10_001);

        Assert.Equal(ErrorCode.UnknownMemberId, _bench.Heartbeat(member));
        Assert.True(_bench.Groups.Find(GroupBench.Id)!.Members.IsEmpty);
    }

    [Fact]
    public void An_instance_comes_back_to_its_part_and_the_old_process_is_fenced()
    {
        var member = _bench.Begin("i");
        var back = _bench.Join(instance: "i").Answer!;

        Assert.Equal((1, true), (back.Generation, back.SkipsAssignment));
        Assert.Equal("all", Part(_bench.Sync(back)));
        Assert.Equal(
            ErrorCode.FencedInstanceId,
            _bench.Groups.Classic.Heartbeat(GroupBench.Id, member.MemberId, "i", member.Generation));
        Assert.Equal(
            ErrorCode.FencedInstanceId,
            _bench.CheckCommit(member.MemberId, "i", member.Generation));
    }

    /// <summary>
    /// It was to give a partition up, and to say so. Its new process knows of nothing to give up.
    /// </summary>
    [Fact]
    public void An_instance_that_comes_back_sets_free_what_nobody_was_given_yet()
    {
        _bench.Topics.Put("t", 2);
        var instance = new BenchClassic(_bench, ["t"], "i") { Withholds = 1 };
        for (var i = 0; i < 4; i++)
        {
            instance.Beat();
        }
        Assert.Single(instance.Owned);

        var back = new BenchClassic(_bench, ["t"], "i");
        for (var i = 0; i < 4; i++)
        {
            back.Beat();
        }
        Assert.Equal(2, back.Owned.Count);
    }

    [Fact]
    public void A_leave_has_the_others_share_anew()
    {
        var member = _bench.Begin();
        Assert.Equal([ErrorCode.None], _bench.Groups.Classic.Leave(GroupBench.Id, [(member.MemberId, null)]));

        Assert.True(_bench.Groups.Find(GroupBench.Id)!.Members.IsEmpty);
        Assert.Equal([ErrorCode.UnknownMemberId], _bench.Groups.Classic.Leave(GroupBench.Id, [("x", null)]));
    }

    [Fact]
    public void Who_is_named_twice_leaves_once()
    {
        var member = _bench.Join(instance: "i").Answer!;

        Assert.Equal(
            [ErrorCode.None, ErrorCode.UnknownMemberId],
            _bench.Groups.Classic.Leave(GroupBench.Id, [(member.MemberId, "i"), ("", "i")]));
    }

    /// <summary>It reads other topics now, and the coordinator fails before these are shared out.</summary>
    [Fact]
    public void An_instance_is_not_fenced_by_its_own_former_process_at_the_next_coordinator()
    {
        _bench.Begin("i");
        var present = _bench.Join(instance: "i", says: "u").Answer!;
        var next = new GroupBench();
        _bench.Records.ForEach(record => next.Groups.Replay.Add(record.Key, record.Value));
        next.Groups.OnLoaded();

        Assert.Equal(ErrorCode.None, next.Join(present.MemberId, "i", "u").Answer!.Error);
    }

    private static string? Part(Heard<GroupSyncResult> heard) =>
        heard.Answer is { } answer ? Encoding.UTF8.GetString(answer.Assignment.Span) : null;
}
