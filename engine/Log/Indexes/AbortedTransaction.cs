using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// An aborted transaction (KIP-98). A read_committed consumer skips the producer's records in this offset
/// range.
/// </summary>
/// <param name="ProducerId">The producer of the transaction.</param>
/// <param name="First">Offset of its first record.</param>
/// <param name="Last">Offset of its abort marker.</param>
/// <param name="LastStable">
/// The last stable offset right after the marker was appended. At most <paramref name="Last"/> + 1.
/// </param>
public readonly record struct AbortedTransaction(
    ProducerId ProducerId, Offset First, Offset Last, Offset LastStable);
