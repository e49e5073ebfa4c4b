using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Transactions;

namespace Testbed.Sim.Workloads;

/// <summary>A transaction as its client saw it.</summary>
/// <param name="producer">The producer id and epoch.</param>
/// <param name="operation">The transaction in the client history.</param>
/// <param name="eventNumber">The simulator's event in which the client began the transaction.</param>
internal sealed class ClientTransaction(ProducerStamp producer, HistoryOperation operation, long eventNumber)
{
    public ProducerStamp Producer => producer;

    public HistoryOperation Operation => operation;

    public long EventNumber => eventNumber;

    /// <summary>
    /// Whether a later epoch had been issued to another producer before the transaction began.
    /// </summary>
    public required bool IsOfZombie { get; init; }

    public Outcome Outcome { get; set; }

    /// <summary>The acknowledged records.</summary>
    public List<TransactionalRecord> Stored { get; } = [];

    /// <summary>The records that the transaction has transformed.</summary>
    public List<RecordIdentity> Inputs { get; } = [];
}

/// <summary>A record of a transaction. The key is an index into the keys of compacted topics.</summary>
internal readonly record struct TransactionalRecord(
    TopicPartition Partition, RecordIdentity Identity, int Key, long TimestampMs, Offset Offset);
