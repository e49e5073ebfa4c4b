namespace Testbed.Models.Transactions;

/// <summary>One transaction, as the coordinator's committed records describe it.</summary>
internal sealed class TracedTransaction(string transactionalId, ModelTxnRecord first)
{
    public string TransactionalId => transactionalId;

    /// <summary>The producer epoch of the transaction's data batches.</summary>
    public short Epoch => first.ProducerEpoch;

    /// <summary>The Prepare record, or null while the transaction is ongoing.</summary>
    public ModelTxnRecord? Decision { get; set; }

    public bool IsComplete { get; set; }

    /// <summary>The marker that the decision calls for, or null while the transaction is ongoing.</summary>
    public TracedMarker? Marker => Decision is { } decision
        ? new TracedMarker(decision.ProducerEpoch, decision.Status == ModelTxnStatus.PrepareCommit)
        : null;

    public override string ToString() => $"the transaction of '{transactionalId}' in epoch {Epoch}";
}

/// <summary>The fields by which a partition can tell the markers of one producer id apart.</summary>
internal readonly record struct TracedMarker(short Epoch, bool IsCommit)
{
    public override string ToString() => $"{(IsCommit ? "a commit" : "an abort")} marker with epoch {Epoch}";
}
