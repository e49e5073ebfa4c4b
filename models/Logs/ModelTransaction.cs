using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>
/// A completed transaction, with the offsets of its first record and its marker, and the last stable offset
/// just after the marker.
/// </summary>
public sealed record ModelTransaction(
    ProducerId Id, Offset First, Offset Marker, bool IsAborted, Offset LastStable);
