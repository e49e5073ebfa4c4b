using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Transactions;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Backups;

/// <summary>The transactions whose commit was decided at the cut of a backup, but not yet complete.</summary>
/// <remarks>
/// Only some of their partitions may have the marker. A restore that took the others for aborted would split
/// the transaction.
/// </remarks>
internal sealed class CommittingTransactions : SavedState
{
    private readonly SortedDictionary<string, TransactionEntry> _byId = new(StringComparer.Ordinal);

    /// <summary>Returns null if the backup lacks a part of the coordinators' log.</summary>
    public static async EngineTask<CommittingTransactions?> Read(SavedCoordinators coordinators)
    {
        var (found, log) = (new CommittingTransactions(), coordinators.PartitionsOf(TopicNames.Transactions));
        var lost = await coordinators.Replay(log, CoordinatorLog.Transaction, _ => found);
        return log is [] || lost is not null ? null : found;
    }

    public bool Has(ProducerId producer, TopicPartition partition) => In(partition).Contains(producer);

    public IEnumerable<ProducerId> In(TopicPartition partition) =>
        _byId.Values.Where(it => it.Partitions.Contains(partition)).Select(static it => it.Producer.Id);

    public override void Replay(ICoordinatorKey key, ICoordinatorValue? value)
    {
        var id = ((TransactionLogKey)key).TransactionalId;
        _byId.Remove(id);
        if (TransactionRecords.Read((TransactionLogValue?)value)
            is { Status: TransactionStatus.PrepareCommit } entry)
        {
            _byId.Add(id, entry);
        }
    }
}
