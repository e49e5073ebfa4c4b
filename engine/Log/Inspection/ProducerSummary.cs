using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The producer fields compared between a snapshot and the replayed log. -1 means none.</summary>
internal readonly record struct ProducerSummary(
    short Epoch, int LastSequence, long LastOffset, int CoordinatorEpoch, Offset? TransactionStart)
{
    public override string ToString() =>
        $"epoch {Epoch}, last sequence {LastSequence} at offset {LastOffset}, "
        + $"coordinator epoch {CoordinatorEpoch}, "
        + (TransactionStart is { } start ? $"a transaction from {start}" : "no transaction");
}
