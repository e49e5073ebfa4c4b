using Testbed.Models.Histories;
using Xunit;

namespace Testbed.Tests.Sim.Histories;

/// <summary>
/// Tests that the checker finds broken promises in members' reports and accepts similar valid histories.
/// </summary>
public sealed class GroupHistoryTests
{
    private readonly GroupHistory _group = new("g", "history", partitions: 2, isKept: true);

    [Fact]
    public void A_partition_that_two_members_have_in_one_generation()
    {
        Assert.Null(_group.OnAssigned("a", generation: 1, partition: 0));
        Assert.Null(_group.OnAssigned("b", generation: 1, partition: 1));
        Assert.Null(_group.OnAssigned("a", generation: 1, partition: 0));
        Assert.Null(_group.OnAssigned("b", generation: 2, partition: 0));

        Assert.Equal("G1", _group.OnAssigned("b", generation: 1, partition: 0)?.Id);
    }

    [Fact]
    public void A_commit_that_is_forgotten()
    {
        ReadAndCommit(offset: 10, generation: 1);
        _group.OnAssigned("b", generation: 2, partition: 0);

        Assert.Equal("G5", _group.OnRead(0, first: 9, next: 12, isBeginning: true, start: 0)?.Id);
        Assert.Null(_group.OnRead(0, first: 10, next: 12, isBeginning: true, start: 0));
    }

    [Fact]
    public void A_commit_of_which_nobody_knows_may_come_late()
    {
        _group.OnCommitting(0, 4);
        ReadAndCommit(offset: 10, generation: 1);
        _group.OnAssigned("b", generation: 2, partition: 0);

        Assert.Null(_group.OnRead(0, first: 4, next: 12, isBeginning: true, start: 0));

        _group.OnRefused(0, 4);
        Assert.Equal("G5", _group.OnRead(0, first: 4, next: 12, isBeginning: true, start: 0)?.Id);
    }

    [Fact]
    public void An_old_generations_late_answer_says_nothing_of_what_is_committed_now()
    {
        ReadAndCommit(offset: 10, generation: 2);
        _group.OnCommitted(0, 20, generation: 1);
        _group.OnAssigned("b", generation: 3, partition: 0);

        Assert.Null(_group.OnRead(0, first: 10, next: 12, isBeginning: true, start: 0));
    }

    /// <summary>A commit whose answer comes after that says nothing of what is committed now.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_is_forgotten_with_good_reason_is_not_owed(bool isAnsweredLate)
    {
        _group.OnCommitting(0, 10);
        ReadAndCommit(offset: 8, generation: 1);
        _group.OnForgotten(0);
        if (isAnsweredLate)
        {
            _group.OnCommitted(0, 10, generation: 1);
        }
        _group.OnAssigned("b", generation: 2, partition: 0);

        Assert.Null(_group.OnRead(0, first: 0, next: 12, isBeginning: true, start: 0));
    }

    [Fact]
    public void A_group_that_is_made_anew_counts_from_the_beginning()
    {
        _group.OnAssigned("a", generation: 1, partition: 0);
        _group.OnGroupDeleted();

        Assert.Null(_group.OnAssigned("b", generation: 1, partition: 0));
    }

    [Fact]
    public void A_record_that_nobody_reads()
    {
        ReadAndCommit(offset: 10, generation: 1);

        Assert.Null(_group.OnRead(0, first: 12, next: 13, isBeginning: false, start: 12));
        Assert.Equal("G10", _group.OnRead(0, first: 14, next: 15, isBeginning: false, start: 12)?.Id);
    }

    private void ReadAndCommit(long offset, int generation)
    {
        Assert.Null(_group.OnAssigned("a", generation, partition: 0));
        Assert.Null(_group.OnRead(0, first: 0, next: offset, isBeginning: true, start: 0));
        _group.OnCommitting(0, offset);
        _group.OnCommitted(0, offset, generation);
    }

    [Theory]
    [InlineData("a", 1, true)]
    [InlineData("a", 2, false)]    // it got the partition at the same time or later
    [InlineData("b", 1, false)]    // it is the newer owner itself
    public void A_partition_has_a_newer_owner_once_another_member_got_it_later(
        string member, int since, bool expected)
    {
        var history = new GroupHistory("g", "t", 1, isKept: true);
        Assert.Null(history.OnAssigned("a", 1, 0));
        Assert.Null(history.OnAssigned("b", 2, 0));
        Assert.Equal(expected, history.HasNewerOwner(member, since, 0));
        history.OnGroupDeleted();
        Assert.False(history.HasNewerOwner(member, since, 0));
    }
}
