using Testbed.Models.Histories;
using Xunit;

namespace Testbed.Tests.Sim.Histories;

/// <summary>
/// Each promise that clients are given has a way to break it that is told, and an innocent run.
/// </summary>
public sealed class PartitionHistoryTests
{
    private static readonly RecordIdentity A = new(1, 0, 10);
    private static readonly RecordIdentity B = new(1, 1, 11);
    private static readonly RecordIdentity C = new(2, 0, 20);

    private readonly PartitionHistory _history = new("t-0");

    public PartitionHistoryTests()
    {
        Assert.Null(_history.OnSent(A));
        Assert.Null(_history.OnSent(B));
        Assert.Null(_history.OnSent(C));
    }

    [Fact]
    public void A_run_in_which_all_is_well_breaks_nothing()
    {
        Assert.Null(_history.OnAcknowledged(0, A));
        Assert.Null(_history.OnRead(0, A));
        Assert.Null(_history.OnRead(0, A));
    }

    [Fact]
    public void A_record_that_is_sent_twice_is_the_workloads_mistake() =>
        AssertBroken("sent-twice", "sent twice", _history.OnSent(A));

    [Fact]
    public void Two_acknowledged_records_never_have_one_offset()
    {
        Assert.Null(_history.OnAcknowledged(0, A));
        AssertBroken("inconsistent-offsets", "one offset", _history.OnAcknowledged(0, B));
    }

    [Fact]
    public void What_was_read_at_an_offset_is_what_is_acknowledged_there()
    {
        Assert.Null(_history.OnRead(0, A));
        AssertBroken(
            "inconsistent-offsets",
            "where record 0 of producer 1 had been read",
            _history.OnAcknowledged(0, B));
    }

    [Fact]
    public void What_is_acknowledged_at_an_offset_is_what_is_read_there()
    {
        Assert.Null(_history.OnAcknowledged(0, A));
        AssertBroken(
            "inconsistent-offsets", "where now record 1 of producer 1 is read", _history.OnRead(0, B));
    }

    [Fact]
    public void A_record_that_nobody_sent_is_told() =>
        AssertBroken("unsent-read", "no producer sent it", _history.OnRead(0, new RecordIdentity(9, 9, 9)));

    [Fact]
    public void A_record_with_other_bytes_is_told() =>
        AssertBroken("unsent-read", "other bytes", _history.OnRead(0, A with { Content = 1 }));

    [Fact]
    public void An_offset_shows_one_record_for_ever()
    {
        Assert.Null(_history.OnRead(0, A));
        AssertBroken("inconsistent-offsets", "and later as", _history.OnRead(0, B));
    }

    [Fact]
    public void A_record_that_is_said_not_to_be_stored_is_never_read()
    {
        Assert.Null(_history.OnFailed(A));
        AssertBroken("aborted-read", "although its send failed", _history.OnRead(0, A));
    }

    [Fact]
    public void A_record_that_was_read_is_not_said_not_to_be_stored()
    {
        Assert.Null(_history.OnRead(0, A));
        AssertBroken("aborted-read", "but it has been read", _history.OnFailed(A));
    }

    private static void AssertBroken(string id, string words, BrokenPromise? broken)
    {
        Assert.Equal(id, broken?.Id);
        Assert.Contains(words, broken?.Words);
    }
}
