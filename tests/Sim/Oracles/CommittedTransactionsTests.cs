using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Transactions;
using Testbed.Sim.Oracles;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>The record at offset 0 is below the high watermark, but its marker is not.</summary>
public sealed class CommittedTransactionsTests
{
    private readonly CommittedTransactions _committed = new();

    public CommittedTransactionsTests() => _committed.OnData(BatchAt(0));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_marker_counts_once_a_replica_has_rebuilt_its_state_from_it(bool isCommit)
    {
        AppendMarker(1, isCommit);
        _committed.OnRebuilt(new Offset(1));
        Assert.Equal((false, false), Fates());

        _committed.OnRebuilt(new Offset(2));
        Assert.Equal((isCommit, !isCommit), Fates());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_marker_of_the_next_transaction_does_not_count(bool isCommit)
    {
        AppendMarker(1, isCommit);
        AppendMarker(3, !isCommit);
        _committed.OnRebuilt(new Offset(4));

        Assert.Equal((isCommit, !isCommit), Fates());
    }

    private static StoredBatch BatchAt(long offset) => new(
        new Offset(offset), new Offset(offset + 1), 0, default, 0, new(new ProducerId(7), 0, 0, 0), Crc: 0);

    private void AppendMarker(long offset, bool isCommit)
    {
        var marker = new BatchMarker(isCommit ? ControlRecordType.Commit : ControlRecordType.Abort, 0);
        _committed.OnAppended(new TransactionalBatchAppended(new("t", 0), BatchAt(offset), marker));
    }

    private (bool MayBeCommitted, bool MayBeAborted) Fates() => (
        _committed.MayCountAs(Offset.Zero, TxnFate.Committed),
        _committed.MayCountAs(Offset.Zero, TxnFate.Aborted));
}
