using System.Linq;

namespace Testbed.Models.Transactions;

/// <summary>
/// The invariants of the transaction model. Each method describes a violation, or returns null.
/// </summary>
internal static class TxnPromises
{
    public static string? Judge(TxnModelState state, TxnLeading leading)
    {
        string? wrong = null;
        for (var partition = 0; partition < state.Leaders.Length; partition++)
        {
            wrong ??= JudgeProgress(state, partition, leading);
        }
        for (var number = 0; number < state.Transactions.Length; number++)
        {
            wrong ??= JudgeOutcome(state, number);
        }
        return wrong;
    }

    public static string? Judge(TxnModelState before, TxnStep step, TxnModelState after)
    {
        var (number, durable) = (step.Transaction, before.Coordinator.Durable);
        var others = step.Partition < 0 || number < 0
            ? default
            : before.Leaders[step.Partition].Open.Without(number);
        return step.Kind switch
        {
            TxnStepKind.Append or TxnStepKind.Add when !durable.IsIdle && durable.Cause > number =>
                $"T3: a batch of transaction {number} reaches into transaction {durable.Cause}",
            TxnStepKind.Append when others.Count > 0 =>
                $"T4: transaction {number} appends while transaction {others.All.First()} is open",
            TxnStepKind.End when step.Record.Cause != number =>
                $"T6: EndTxn of transaction {number} decides transaction {step.Record.Cause}",
            TxnStepKind.Mark when others.Count > 0 =>
                $"T6: a marker of transaction {number} decides transaction {others.All.First()}",
            _ => JudgeEpochs(before, after),
        };
    }

    /// <summary>
    /// Checks that no transaction hangs. The coordinator can always abort an ongoing transaction, so it must
    /// know each open partition. After the decision, it must have a marker that the partition accepts.
    /// </summary>
    private static string? JudgeProgress(TxnModelState state, int partition, TxnLeading leading)
    {
        var (leader, coordinator) = (state.Leaders[partition], state.Coordinator);
        var owed = coordinator.Durable.IsPrepared ? coordinator.Unmarked : coordinator.Durable.Partitions;
        if (leader.Open.Count > 0 && !owed.Has(partition))
        {
            return $"T7: transaction {leader.Open.All.First()} hangs, because no marker is owed";
        }
        return coordinator.Awaited is { } marker
            && owed.Has(partition)
            && !(coordinator.Markers.Contains(marker) && leading.CanAppend(leader, marker))
                ? $"T7: transaction {marker.Decision.Cause} stays prepared, because no marker can arrive"
                : null;
    }

    /// <summary>Checks atomicity, and the outcome that the producer was told.</summary>
    private static string? JudgeOutcome(TxnModelState state, int number)
    {
        var transaction = state.Transactions[number];
        var isCommitted = transaction.Decided == TxnFate.Committed;
        var isAborted = transaction.Decided == TxnFate.Aborted;
        var isUnwanted = transaction.Requested != TxnFate.Committed;
        foreach (var leader in state.Leaders)
        {
            isCommitted |= leader.Committed.Has(number);
            isAborted |= leader.Aborted.Has(number);
        }
        if (isCommitted && (isAborted || isUnwanted))
        {
            var contradiction = isAborted ? "also aborted" : "not on request";
            return $"T5: transaction {number} is committed, but {contradiction}";
        }
        return transaction.HasResponse && transaction.Decided != transaction.Requested
            ? $"T5: transaction {number} is reported as {transaction.Requested}, but is {transaction.Decided}"
            : null;
    }

    private static string? JudgeEpochs(TxnModelState before, TxnModelState after)
    {
        for (var producer = 0; producer < after.Epochs.Length; producer++)
        {
            var epoch = after.Epochs[producer];
            if (epoch != before.Epochs[producer] && WasIssued(before, epoch))
            {
                return $"T8: epoch {epoch} is issued twice";
            }
        }
        return null;
    }

    /// <summary>A producer leaves an epoch only after a transaction in that epoch.</summary>
    private static bool WasIssued(TxnModelState state, int epoch) =>
        state.Epochs.Contains(epoch) || state.Transactions.Any(transaction => transaction.Epoch == epoch);
}
