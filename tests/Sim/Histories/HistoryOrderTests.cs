using Testbed.Models.Histories;
using Xunit;
using static Testbed.Tests.Sim.Histories.SmallHistory;

namespace Testbed.Tests.Sim.Histories;

/// <summary>
/// Tests the check that one client polls or sends in ascending order without gaps in a partition.
/// </summary>
public sealed class HistoryOrderTests
{
    private readonly SmallHistory _history = new();

    [Fact]
    public void A_client_polls_every_record_from_where_it_was()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Send(C, 2);
        _history.Poll(_history.Whole.AddClient("reader 2"), (0, A), (1, B), (2, C));
        _history.Poll(_history.Reader, (0, A));
        _history.Poll(_history.Reader, (2, C));
        _history.AssertBroken("poll-skip");
    }

    [Fact]
    public void A_client_does_not_go_back_by_itself()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Poll(_history.Reader, (0, A), (1, B));
        _history.Poll(_history.Reader, (1, B));
        _history.AssertBroken("nonmonotonic-poll");
    }

    [Fact]
    public void One_poll_leaves_nothing_out()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Send(C, 2);
        _history.Poll(_history.Whole.AddClient("reader 2"), (0, A), (1, B), (2, C));
        _history.Poll(_history.Reader, (0, A), (2, C));
        _history.AssertBroken("int-poll-skip");
    }

    [Fact]
    public void One_poll_does_not_go_back()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Poll(_history.Reader, (1, B), (0, A));
        _history.AssertBroken("int-nonmonotonic-poll");
    }

    [Fact]
    public void A_client_that_is_assigned_anew_may_poll_from_anywhere()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Send(C, 2);
        _history.Poll(_history.Reader, (0, A), (1, B));
        _history.Reader.OnAssigned();
        _history.Poll(_history.Reader, (0, A));
        _history.Reader.OnAssigned();
        _history.Poll(_history.Reader, (2, C));
        _history.AssertBroken();
    }

    [Fact]
    public void A_client_that_seeks_polls_from_there()
    {
        _history.Send(A, 0);
        _history.Send(B, 1);
        _history.Poll(_history.Reader, (0, A), (1, B));
        _history.Reader.OnSought(_history.Partition, 1);
        _history.Poll(_history.Reader, (1, B));
        _history.AssertBroken();
        _history.Reader.OnSought(_history.Partition, 0);
        _history.Poll(_history.Reader, (1, B));
        _history.AssertBroken("poll-skip");
    }

    [Fact]
    public void What_a_client_sends_is_stored_in_that_order()
    {
        _history.Send(A, 1);
        _history.Send(B, 0);
        _history.AssertBroken("nonmonotonic-send");
    }

    [Fact]
    public void The_order_holds_across_a_record_that_nobody_knows_of()
    {
        _history.Send(A, 1);
        _history.Send(B, null, Outcome.Unknown);
        _history.Send(C, 0);
        _history.AssertBroken("nonmonotonic-send");
    }
}
