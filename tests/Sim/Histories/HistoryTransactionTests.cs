using System.Linq;
using Testbed.Models.Histories;
using Xunit;
using static Testbed.Tests.Sim.Histories.SmallHistory;

namespace Testbed.Tests.Sim.Histories;

/// <summary>Tests the promises of transactions that span several records, and their limits.</summary>
public sealed class HistoryTransactionTests
{
    private readonly SmallHistory _history = new();

    [Fact]
    public void A_record_of_an_aborted_transaction_is_never_polled()
    {
        var transaction = _history.Producer.BeginTransaction();
        transaction.OnSent(_history.Partition, A);
        transaction.OnStored(A, 0);
        transaction.OnEnded(Outcome.Failed, default);
        _history.Send(B, 2);
        _history.Producer.OnSought(_history.Partition, 0);
        _history.Poll(_history.Producer, (2, B));
        _history.ReadBack((2, B));
        _history.AssertBroken();
        _history.Poll(_history.Reader, (0, A));
        _history.AssertBroken("aborted-read");
    }

    [Fact]
    public void A_transaction_does_not_poll_what_it_has_sent_itself()
    {
        var transaction = _history.Producer.BeginTransaction();
        transaction.OnSent(_history.Partition, A);
        transaction.OnPolled(_history.Partition, 0, A);
        transaction.OnEnded(Outcome.Ok, default);
        _history.AssertBroken("precommitted-read");
    }

    [Fact]
    public void Nobody_polls_a_record_of_a_transaction_that_still_goes_on()
    {
        var transaction = _history.Producer.BeginTransaction();
        transaction.OnSent(_history.Partition, A);
        _history.Poll(_history.Reader, (0, A));
        transaction.OnSent(_history.Partition, B);
        transaction.OnEnded(Outcome.Ok, default);
        _history.AssertBroken("precommitted-read");
    }

    [Fact]
    public void What_one_operation_sends_is_stored_in_that_order()
    {
        _history.Commit(_history.Producer, (_history.Partition, A, 1), (_history.Partition, B, 0));
        _history.AssertBroken("int-nonmonotonic-send");
    }

    [Fact]
    public void Other_records_may_be_between_those_of_a_transaction()
    {
        _history.Commit(_history.Producer, (_history.Partition, A, 0), (_history.Partition, B, 2));
        _history.Commit(_history.Whole.AddClient("producer 2"), (_history.Partition, D, 1));
        _history.AssertBroken();
        Assert.Contains(_history.Judge().Allowed, static allowed => allowed.Id == "int-send-skip");
    }

    [Fact]
    public void A_transaction_of_which_one_record_was_polled_owes_all_of_them()
    {
        var transaction = _history.Producer.BeginTransaction();
        transaction.OnSent(_history.Partition, A);
        transaction.OnSent(_history.Other, B);
        transaction.OnEnded(Outcome.Unknown, default);
        _history.Other.OnReadBack(_history.Whole.AddClient("last reader of t-1"), 0);
        _history.AssertBroken();
        _history.Poll(_history.Reader, (0, A));
        _history.AssertBroken("lost-write");
    }

    [Fact]
    public void Transactions_that_polled_each_others_records_are_a_cycle()
    {
        var first = _history.Producer.BeginTransaction();
        var second = _history.Reader.BeginTransaction();
        first.OnSent(_history.Partition, A);
        second.OnSent(_history.Other, D);
        first.OnPolled(_history.Other, 0, D);
        second.OnPolled(_history.Partition, 0, A);
        first.OnEnded(Outcome.Ok, default);
        second.OnEnded(Outcome.Ok, default);
        _history.AssertBroken("precommitted-read", "cycle");
        Assert.Equal(
            "transaction 1 of reader 1 sent record 0 of producer 2, which was polled by transaction 0 of "
                + "producer 1; transaction 0 of producer 1 sent record 0 of producer 1, which was polled by "
                + "transaction 1 of reader 1",
            _history.WordsOf("cycle"));
    }

    [Fact]
    public void Writes_of_transactions_may_be_a_cycle()
    {
        _history.Commit(_history.Producer, (_history.Partition, A, 0), (_history.Other, B, 1));
        _history.Commit(_history.Reader, (_history.Partition, D, 1), (_history.Other, C, 0));
        _history.AssertBroken();
        Assert.Equal(["G0"], _history.Judge().Allowed.Select(static allowed => allowed.Id));
    }

    [Fact]
    public void Writes_and_polls_of_transactions_may_be_a_cycle()
    {
        var first = _history.Producer.BeginTransaction();
        first.OnSent(_history.Partition, A);
        first.OnStored(A, 0);
        _history.Commit(_history.Reader, (_history.Partition, D, 1), (_history.Other, C, 0));
        first.OnPolled(_history.Other, 0, C);
        first.OnEnded(Outcome.Ok, default);
        _history.AssertBroken();
        Assert.Equal(["G1c"], _history.Judge().Allowed.Select(static allowed => allowed.Id));
    }
}
