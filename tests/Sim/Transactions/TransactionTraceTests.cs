using Testbed.Foundation;
using Testbed.Models.Transactions;
using Xunit;

namespace Testbed.Tests.Sim.Transactions;

/// <summary>Tests the trace checker with hand-written runs. See <see cref="TransactionScript"/>.</summary>
public sealed class TransactionTraceTests
{
    private const string Open = "Empty 0, Ongoing 0 a, data 0 a, ";
    private const string Committed1 = Open + "PrepareCommit 0 a v=1, commit 0 a, CompleteCommit 0, ";
    private const string Committed2 = Open + "PrepareCommit 1 a v=2, commit 1 a, CompleteCommit 1, ";
    private const string Exhausted =
        "Empty 32766, Ongoing 32766 a, data 32766 a, PrepareCommit 32767 a v=2 next=8, commit 32767 a, ";

    private readonly TransactionScript _script = new();

    [Theory]
    [InlineData(Open + "Ongoing 0 ab, PrepareCommit 1 ba v=2, commit 1 b, commit 1 a, CompleteCommit 1")]
    [InlineData(Open + "PrepareAbort 1 a v=2, data 0 a, abort 1 a, abort 1 a, CompleteAbort 1, abort 1 a")]
    [InlineData(Open + "PrepareAbort 1 a, abort 1 a, CompleteAbort 1, Empty 2, Ongoing 2 a, data 2 a")]
    [InlineData(Open + "PrepareAbort 0 a, data 0 a, abort 0 a, CompleteAbort 0")]
    [InlineData(Open + "gone a, PrepareCommit 1 a v=2, CompleteCommit 1, commit 1 a")]
    [InlineData(Open + "gone a, Ongoing 0 b")]
    [InlineData(Open + "Empty 0 id=u pid=8, Ongoing 0 a id=u pid=8, data 0 a pid=8")]
    [InlineData("Empty 0, PrepareAbort 1 v=2, CompleteAbort 1, PrepareAbort 2 v=2, CompleteAbort 2")]
    [InlineData("Empty 0, Empty 1, Empty 0 pid=8 previous=7, expire, Empty 0 pid=9")]
    [InlineData(Committed2 + "Ongoing 1 a, commit 1 a, data 1 a, PrepareAbort 2 a v=2, abort 2 a")]
    [InlineData(Committed2 + "Ongoing 1 a, data 1 a, PrepareAbort 1 a v=1, abort 1 a, CompleteAbort 1")]
    [InlineData(Committed2 + "Ongoing 1 a, PrepareCommit 1 a v=1, commit 1 a, data 1 a, commit 1 a")]
    [InlineData(Committed1 + "Ongoing 0 a, data 0 a, PrepareAbort 1 a v=2, abort 1 a, CompleteAbort 1")]
    [InlineData(Committed1 + "Ongoing 0 a, PrepareCommit 0 a, commit 0 a, data 0 a, commit 0 a")]
    [InlineData(Exhausted + "CompleteCommit 0 pid=8 previous=7, Ongoing 0 a pid=8, commit 32767 a")]
    [InlineData("Empty 32766, Ongoing 32766 a, PrepareAbort 32767 a, CompleteAbort 32767, Empty 0 pid=8")]
    public void A_legal_run_breaks_nothing(string facts)
    {
        Assert.Null(_script.Run(facts));
        Assert.Equal(0, _script.Trace.StrayMarkerCount);
    }

    [Theory]
    [InlineData("T3", Open + "PrepareAbort 1 a v=2, abort 1 a, data 0 a")]
    [InlineData("T3", Committed1 + "Empty 1, Ongoing 1 a, data 0 a")]
    [InlineData("T4", "Empty 0, data 0 a")]
    [InlineData("T4", Open + "data 0 b")]
    [InlineData("T4", Open + "data 1 a")]
    [InlineData("T4", Open + "PrepareAbort 0 a, abort 0 a, data 0 a")]
    [InlineData("T4", "Empty 0, Ongoing 0 a, PrepareAbort 0 a, CompleteAbort 0, data 0 a")]
    [InlineData("T4", Committed1 + "Ongoing 0 b, data 0 a")]
    [InlineData("T4", Committed2 + "data 1 a")]
    [InlineData("T5", Open + "commit 1 a")]
    [InlineData("T5", Open + "PrepareCommit 1 a v=2, abort 1 a")]
    [InlineData("T5", Open + "PrepareCommit 1 a v=2, commit 0 a")]
    [InlineData("T5", Open + "PrepareCommit 1 a v=2, commit 1 b")]
    [InlineData("T5", Open + "PrepareCommit 1 a v=2, CompleteCommit 1")]
    [InlineData("T5", Open + "gone a, data 0 a, PrepareCommit 0 a, CompleteCommit 0")]
    [InlineData("T5", Committed1 + "Ongoing 0 a, data 0 a, abort 0 a")]
    [InlineData("T6", Committed2 + "Ongoing 1 a, data 1 a, commit 1 a")]
    [InlineData("T6", Committed2 + "Ongoing 1 a, data 1 a, PrepareCommit 2 a v=2, commit 1 a")]
    [InlineData("T6", Committed1 + "Empty 1, Ongoing 1 a, data 1 a, commit 0 a")]
    [InlineData("T8", "Ongoing 0 a")]
    [InlineData("T8", "Empty 0 a")]
    [InlineData("T8", "Empty 0, Empty 0")]
    [InlineData("T8", "Empty 0, Empty 2")]
    [InlineData("T8", "Empty 0, Empty 1 pid=8")]
    [InlineData("T8", "Empty 0, Empty 0 id=u")]
    [InlineData("T8", "Empty 0, expire, Empty 0")]
    [InlineData("T8", "Empty 0, Empty 0 pid=8, Empty 0")]
    [InlineData("T8", "Empty 0, Empty 0 pid=8 previous=6")]
    [InlineData("T8", "Empty 0, Ongoing 1 a")]
    [InlineData("T8", "Empty 0, PrepareCommit 1 v=2")]
    [InlineData("T8", "Empty 0, PrepareAbort 1 v=1")]
    [InlineData("T8", "Empty 0, PrepareAbort 1 a v=2")]
    [InlineData("T8", "Empty 32766, Empty 32767")]
    [InlineData("T8", "Empty 32766, PrepareAbort 32767 v=2 next=7")]
    [InlineData("T8", Open + "expire")]
    [InlineData("T8", Open + "Empty 1")]
    [InlineData("T8", Open + "CompleteCommit 0")]
    [InlineData("T8", Open + "PrepareCommit 0 a v=2")]
    [InlineData("T8", Open + "PrepareCommit 1 a v=1")]
    [InlineData("T8", Open + "PrepareAbort 2 a")]
    [InlineData("T8", Open + "PrepareCommit 0 a, PrepareAbort 1 a")]
    [InlineData("T8", Open + "PrepareCommit 0 a, commit 0 a, CompleteAbort 0")]
    [InlineData("T8", Exhausted + "CompleteCommit 32767")]
    [InlineData("T8", Exhausted + "CompleteCommit 0 pid=9")]
    [InlineData("T9", Open + "Ongoing 0 b")]
    [InlineData("T9", Open + "Ongoing 0 ab, PrepareCommit 1 b v=2")]
    public void The_last_fact_of_an_illegal_run_breaks_a_promise(string promise, string facts) =>
        Assert.Equal(promise, _script.Run(facts)?.Id);

    [Fact]
    public void A_violation_names_the_ids() => Assert.Equal(
        "a-0 at offset 8: producer 7 has a commit marker with epoch 1, which belongs to the transaction of "
            + "'t' in epoch 0 and ends the transaction of 't' in epoch 1",
        _script.Run(Committed2 + "Ongoing 1 a, data 1 a, commit 1 a")?.Words);

    [Fact]
    public void A_repeated_marker_of_version_1_may_tear_the_next_transaction_and_is_counted()
    {
        Assert.Null(_script.Run(Committed1 + "Ongoing 0 a, data 0 a, commit 0 a, data 0 a"));
        Assert.Null(_script.Run("PrepareAbort 0 a, abort 0 a, CompleteAbort 0"));
        Assert.Equal((TxnFate.Committed, TxnFate.Aborted), (FateAt(7), FateAt(9)));
        Assert.Equal((1, 1), (_script.Trace.StrayMarkerCount, _script.Trace.SharedEpochCount));
    }

    [Fact]
    public void A_batch_is_open_until_its_partition_has_the_marker()
    {
        Assert.Null(_script.Run(Committed2 + "Ongoing 1 a, data 1 a, data 1 a, PrepareAbort 2 a v=2"));
        Assert.Equal((TxnFate.Committed, null, TxnFate.Open), (FateAt(2), FateAt(4), FateAt(8)));
        Assert.Equal(
            [new ModelOpenTxn("t", new ProducerId(7), 1, TransactionScript.Partition('a'), new Offset(7))],
            _script.Trace.OpenTransactions());
        Assert.Null(_script.Run("abort 2 a"));
        Assert.Equal((TxnFate.Aborted, TxnFate.Aborted), (FateAt(7), FateAt(8)));
        Assert.Empty(_script.Trace.OpenTransactions());
        Assert.Equal(0, _script.Trace.SharedEpochCount);
    }

    [Fact]
    public void A_deleted_partition_has_no_batches()
    {
        Assert.Null(_script.Run(Open + "gone a"));
        Assert.Null(FateAt(2));
        Assert.Empty(_script.Trace.OpenTransactions());
    }

    private TxnFate? FateAt(long offset) =>
        _script.Trace.FateOf(TransactionScript.Partition('a'), new Offset(offset));
}
