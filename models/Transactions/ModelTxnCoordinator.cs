using System.Collections.Immutable;

namespace Testbed.Models.Transactions;

/// <summary>The coordinator of the transaction model, and what its predecessors have left running.</summary>
/// <param name="Epoch">The coordinator epoch.</param>
/// <param name="Durable">The last committed record.</param>
/// <param name="Pending">The uncommitted record, or null. As in Kafka, an id has at most one.</param>
/// <param name="Unmarked">The partitions that have yet to acknowledge this coordinator's marker.</param>
/// <param name="Markers">All markers that any coordinator has sent. They stay in flight forever.</param>
/// <param name="Zombies">The Ongoing records that replaced coordinators still take as current.</param>
internal sealed record ModelTxnCoordinator(
    int Epoch,
    ModelTxnEntry Durable,
    ModelTxnEntry? Pending,
    NumberSet Unmarked,
    ImmutableArray<ModelTxnMarker> Markers,
    ImmutableArray<ModelTxnEntry> Zombies)
{
    /// <summary>The marker that this coordinator waits for, or null if no transaction is prepared.</summary>
    internal ModelTxnMarker? Awaited => Durable.IsPrepared ? new ModelTxnMarker(Durable, Epoch) : null;
}

/// <summary>A record in the coordinator's log.</summary>
/// <param name="Status">The state of the transaction.</param>
/// <param name="Epoch">The producer epoch.</param>
/// <param name="Partitions">The partitions of the transaction.</param>
/// <param name="Cause">
/// For Empty, the producer that receives the epoch. Otherwise the transaction whose request opened it.
/// </param>
internal readonly record struct ModelTxnEntry(
    ModelTxnStatus Status, int Epoch, NumberSet Partitions, int Cause)
{
    public TxnFate Outcome => Status switch
    {
        ModelTxnStatus.PrepareCommit or ModelTxnStatus.CompleteCommit => TxnFate.Committed,
        ModelTxnStatus.PrepareAbort or ModelTxnStatus.CompleteAbort => TxnFate.Aborted,
        _ => TxnFate.Open,
    };

    internal bool IsPrepared => Status is ModelTxnStatus.PrepareCommit or ModelTxnStatus.PrepareAbort;

    internal bool IsIdle => TxnRecordRules.IsIdle(Status);

    internal bool CanConfirm(int epoch, int partition) =>
        Status == ModelTxnStatus.Ongoing && Epoch == epoch && Partitions.Has(partition);

    public override string ToString() => $"{Status} with epoch {Epoch} and partitions {Partitions}";
}

/// <summary>The WriteTxnMarkers requests that one coordinator sends for one Prepare record.</summary>
internal readonly record struct ModelTxnMarker(ModelTxnEntry Decision, int CoordinatorEpoch);
