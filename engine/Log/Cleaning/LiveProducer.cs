using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>An active producer: one for which the partition still has state.</summary>
/// <param name="Id">The producer id.</param>
/// <param name="Epoch">The producer epoch.</param>
/// <param name="LastData">
/// The last offset of its last data batch in this epoch, or None if only a transaction marker has this epoch.
/// </param>
public readonly record struct LiveProducer(ProducerId Id, short Epoch, Offset LastData);
