using System;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that no transaction hangs after all faults have ended (T7). Also checks that no coordinator keeps a
/// change in memory that it has failed to append (T10).
/// </summary>
internal sealed class TransactionsEnd(TransactionSteps steps, Func<MetadataImage> newest)
{
    /// <summary>Returns the violation that remains if nothing changes any more, or null.</summary>
    public BrokenPromise? Unfinished() => Unwritten() ?? Hanging();

    private BrokenPromise? Unwritten()
    {
        foreach (var partition in newest().Topic(TransactionSteps.StateTopic)?.Partitions ?? [])
        {
            var name = new TopicPartition(TransactionSteps.StateTopic, partition.Index);
            if (steps.States.FirstWaiting(partition.Leader, name) is { } change)
            {
                return new BrokenPromise(
                    "T10", $"coordinator {partition.Leader} has changed '{change.Id}' only in memory");
            }
        }
        return null;
    }

    private BrokenPromise? Hanging()
    {
        foreach (var (id, entry) in steps.Entries)
        {
            if (!entry.IsIdle)
            {
                return new BrokenPromise("T7", $"the transaction of '{id}' stays in state {entry.Status}");
            }
        }
        return steps.OpenTransactions() is [var open, ..]
            ? new BrokenPromise(
                "T7", $"{open.Partition}: '{open.TransactionalId}' hangs from offset {open.FirstOffset}")
            : null;
    }
}
