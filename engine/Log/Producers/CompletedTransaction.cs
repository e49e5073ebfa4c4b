using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>A transaction that a marker has ended in this partition.</summary>
/// <param name="ProducerId">The producer of the transaction.</param>
/// <param name="First">Offset of its first record.</param>
/// <param name="Last">Offset of the marker.</param>
/// <param name="IsAborted">True if it was aborted, false if it was committed.</param>
/// <param name="LastStable">
/// The first offset of the oldest open transaction, or the marker's offset + 1.
/// </param>
public readonly record struct CompletedTransaction(
    ProducerId ProducerId, Offset First, Offset Last, bool IsAborted, Offset LastStable)
{
    /// <summary>Converts the transaction to a transaction index entry.</summary>
    public AbortedTransaction ToAborted() => new(ProducerId, First, Last, LastStable);
}
