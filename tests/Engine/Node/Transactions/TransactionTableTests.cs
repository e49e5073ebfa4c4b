using Testbed.Foundation;
using Testbed.Node.Transactions;
using Xunit;

namespace Testbed.Tests.Engine.Node.Transactions;

public sealed class TransactionTableTests
{
    private static Instant Start => default;

    private static readonly TransactionEntry Ongoing = new()
    {
        Producer = new ProducerStamp(1, 0),
        Status = TransactionStatus.Ongoing,
        TimeoutMs = 500,
        StartedMs = 10_000,
        UpdatedMs = 10_000,
    };

    [Theory]
    [InlineData(10_200, 300)]
    [InlineData(99_000, 0)]
    [InlineData(2_000, 500)]    // the new coordinator's clock is behind
    public void A_loaded_transaction_gets_the_rest_of_its_timeout(long wallMs, long leftMs)
    {
        var table = new TransactionTable();
        table.Apply("x", Ongoing, Start.PlusMs(1), wallMs);
        Assert.Empty(table.TimedOut(Start.PlusMs(leftMs)));
        Assert.Equal(["x"], table.TimedOut(Start.PlusMs(leftMs + 1)));
    }

    [Fact]
    public void Adding_a_partition_does_not_extend_the_timeout()
    {
        var table = new TransactionTable();
        table.Apply("x", Ongoing, Start, 10_000);
        table.Apply("x", Ongoing with { UpdatedMs = 9_000 }, Start.PlusMs(400), 9_000);
        Assert.True(table.IsTimedOut("x", Start.PlusMs(500)));
    }

    [Fact]
    public void A_later_transaction_gets_its_own_deadline_although_the_end_of_the_first_is_compacted_away()
    {
        var table = new TransactionTable();
        table.Apply("x", Ongoing, Start, 20_000);
        table.Apply("x", Ongoing with { StartedMs = 20_000 }, Start, 20_000);
        Assert.False(table.IsTimedOut("x", Start.PlusMs(499)));
    }

    [Fact]
    public void Only_ids_without_a_transaction_expire()
    {
        var table = new TransactionTable();
        table.Apply("ongoing", Ongoing, Start, 0);
        table.Apply("prepared", Ongoing with { Status = TransactionStatus.PrepareCommit }, Start, 0);
        table.Apply("complete", Ongoing with { Status = TransactionStatus.CompleteCommit }, Start, 0);
        Assert.Empty(table.IdleSince(9_999));
        Assert.Equal(["complete"], table.IdleSince(10_000));
    }
}
