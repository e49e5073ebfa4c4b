using System.Collections.Immutable;

namespace Testbed.Models.Transactions;

/// <summary>
/// One state of the transaction model. Transactions are numbered in the order in which they begin. Messages
/// carry that number only for the invariants, and no broker decides by it.
/// </summary>
/// <param name="Epochs">The epoch that each producer has received last, or -1 for none.</param>
/// <param name="Transactions">The transactions that have begun.</param>
/// <param name="Coordinator">The coordinator and its log.</param>
/// <param name="Leaders">The leader of each partition.</param>
internal sealed record TxnModelState(
    ImmutableArray<int> Epochs,
    ImmutableArray<ModelTxn> Transactions,
    ModelTxnCoordinator Coordinator,
    ImmutableArray<ModelTxnLeader> Leaders)
{
    internal TxnModelState With(int number, ModelTxn transaction) =>
        this with { Transactions = Transactions.SetItem(number, transaction) };

    internal TxnModelState With(int partition, ModelTxnLeader leader) =>
        this with { Leaders = Leaders.SetItem(partition, leader) };

    internal TxnModelState WithEpoch(int producer, int epoch) =>
        this with { Epochs = Epochs.SetItem(producer, epoch) };
}

/// <summary>A transaction as its producer sees it, and its real outcome.</summary>
/// <param name="Producer">The number of the producer.</param>
/// <param name="Epoch">The producer epoch of all its requests.</param>
/// <param name="Sent">The partitions to which the producer has sent a batch.</param>
/// <param name="Requested">The outcome in the EndTxn request, or Open before that request.</param>
/// <param name="HasResponse">Whether the producer has received a successful EndTxn response.</param>
/// <param name="Decided">The outcome in the first committed Prepare record.</param>
internal readonly record struct ModelTxn(
    int Producer, int Epoch, NumberSet Sent, TxnFate Requested, bool HasResponse, TxnFate Decided);

/// <summary>A partition's producer state, and the transactions whose batches it has.</summary>
/// <param name="Epoch">The producer epoch of the last batch or marker, or -1 for an unknown producer.</param>
/// <param name="CoordinatorEpoch">The coordinator epoch of the last marker, or 0 for none.</param>
/// <param name="Confirmed">The transactions whose batch is verified and waits for its append.</param>
/// <param name="Open">The transactions with a batch above the last marker.</param>
/// <param name="Committed">The transactions with a batch that a commit marker has ended.</param>
/// <param name="Aborted">The transactions with a batch that an abort marker has ended.</param>
internal readonly record struct ModelTxnLeader(
    int Epoch,
    int CoordinatorEpoch,
    NumberSet Confirmed,
    NumberSet Open,
    NumberSet Committed,
    NumberSet Aborted)
{
    internal NumberSet Stored => Open.Union(Committed).Union(Aborted);
}
