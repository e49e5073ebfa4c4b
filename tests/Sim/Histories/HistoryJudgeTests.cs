using Testbed.Foundation;
using Testbed.Models.Histories;
using Xunit;
using static Testbed.Tests.Sim.Histories.SmallHistory;

namespace Testbed.Tests.Sim.Histories;

/// <summary>Each rule has a small history that breaks it, and one beside it that does not.</summary>
public sealed class HistoryJudgeTests
{
    private readonly SmallHistory _history = new();

    [Fact]
    public void A_history_in_which_all_is_well_breaks_nothing()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Poll(_history.Reader, (0, A), (1, B));
        _history.Send(C, 2);
        _history.Poll(_history.Reader, (2, C));
        _history.ReadBack((0, A), (1, B), (2, C));
        _history.AssertBroken();
    }

    [Fact]
    public void A_record_that_nobody_sent_is_told()
    {
        _history.Poll(_history.Reader, (0, A));
        _history.AssertBroken("unsent-read");
    }

    [Fact]
    public void A_record_of_another_partition_is_told()
    {
        _history.Send(A, 0);
        _history.Reader.Begin().OnPolled(_history.Other, 0, A);
        Assert.Contains(_history.Judge().Broken, static broken => broken.Id == "unsent-read");
    }

    [Fact]
    public void A_record_whose_send_failed_is_never_polled()
    {
        _history.Send(A, null, Outcome.Failed);
        _history.Poll(_history.Reader, (0, A));
        _history.AssertBroken("aborted-read");
    }

    [Fact]
    public void A_record_whose_send_has_no_known_end_may_be_polled_or_not()
    {
        _history.Send(A, null, Outcome.Unknown);
        _history.Send(B, null, Outcome.Unknown);
        _history.Send(C, 1);
        _history.Poll(_history.Reader, (0, B), (1, C));
        _history.ReadBack((0, B), (1, C));
        _history.AssertBroken();
    }

    [Fact]
    public void An_offset_has_one_record()
    {
        _history.Send(A, 0);
        _history.Send(D, null);
        _history.Poll(_history.Reader, (0, D));
        Assert.Contains(
            "offset 0 of t-0 was reported for record 0 of producer 1 and record 0 of producer 2",
            _history.WordsOf("inconsistent-offsets"));
    }

    [Fact]
    public void A_record_has_one_offset()
    {
        _history.Send(A, 0);
        _history.Poll(_history.Reader, (0, A), (1, A));
        _history.AssertBroken("duplicate");
    }

    [Fact]
    public void A_record_that_is_stored_is_there_when_all_is_read_back()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Poll(_history.Reader, (1, B));
        _history.AssertBroken();
        _history.ReadBack((1, B));
        Assert.Equal(
            "t-0 lacks record 0 of producer 1: producer 1 was told that it is stored at offset 0, "
                + "and reader 9 read everything up to the end at 2 without it",
            _history.WordsOf("lost-write"));
    }

    [Fact]
    public void A_record_that_was_polled_is_there_when_all_is_read_back()
    {
        _history.Send(A, null, Outcome.Unknown);
        _history.Send(B, 1);
        _history.Poll(_history.Reader, (0, A));
        _history.ReadBack((1, B));
        _history.AssertBroken("lost-write");
    }

    [Fact]
    public void A_record_that_is_stored_nobody_knows_where_is_there_when_all_is_read_back()
    {
        _history.Send(A, null);
        _history.AssertBroken();
        _history.ReadBack();
        _history.AssertBroken("lost-write");
    }

    [Fact]
    public void A_record_that_was_polled_is_lost_when_the_end_is_now_below_it()
    {
        _history.Send(A, 0);
        _history.Send(B, null, Outcome.Unknown);
        _history.Poll(_history.Reader, (0, A), (1, B));
        _history.ReadBack((0, A));
        _history.AssertBroken("lost-write");
    }

    [Fact]
    public void Records_of_one_call_stand_for_themselves()
    {
        var sending = _history.Producer.Begin();
        sending.OnSent(_history.Partition, A);
        sending.OnSent(_history.Partition, B);
        _history.ReadBack((0, A));
        _history.AssertBroken();
    }

    [Fact]
    public void What_is_stored_above_all_that_is_read_back_is_unseen()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.AssertBroken();
        _history.ReadBack((0, A));
        _history.AssertBroken("unseen");
    }

    [Fact]
    public void What_retention_has_deleted_is_not_owed()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Send(C, 3);
        _history.Poll(_history.Reader, (0, A), (3, C));
        _history.Partition.OnDeletedBelow(2);
        _history.ReadBack((3, C));
        _history.AssertBroken();
    }

    [Fact]
    public void The_lag_is_the_longest_wait_of_a_stored_record_for_its_first_poll()
    {
        var sending = _history.Producer.Begin();
        sending.OnSent(_history.Partition, A);
        sending.OnEnded(Outcome.Ok, new Instant(0).PlusMs(100));
        foreach (var ms in new[] { 350, 900 })
        {
            var poll = _history.Reader.Begin();
            poll.OnPolled(_history.Partition, 0, A);
            poll.OnEnded(Outcome.Ok, new Instant(0).PlusMs(ms));
            _history.Reader.OnAssigned();
        }
        Assert.Equal(250, _history.Judge().LagMsMax);
    }

    [Fact]
    public void Of_each_rule_the_first_few_are_told_and_how_many_there_are()
    {
        for (var i = 0; i < 50; i++)
        {
            _history.Poll(_history.Reader, (i, new RecordIdentity(9, i, 0)));
        }
        var broken = _history.Judge().Broken;
        Assert.Equal(11, broken.Count);
        Assert.Equal("unsent-read: 50 violations, of which 10 are listed", broken[^1].ToString());
    }

    [Fact]
    public void A_compacted_partition_owes_nothing_but_order()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Send(C, 2);
        _history.Partition.OnDeletedBelow(long.MaxValue);
        _history.Poll(_history.Reader, (0, A), (2, C));
        _history.ReadBack((2, C));
        _history.AssertBroken();
        _history.Poll(_history.Reader, (0, A));
        _history.AssertBroken("nonmonotonic-poll");
    }
}
