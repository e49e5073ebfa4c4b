using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The state of one producer in a snapshot. See <see cref="ProducerState"/>.</summary>
/// <param name="Id">The producer id. Never None, and unique within the snapshot.</param>
/// <param name="Epoch">The producer epoch, at least -1.</param>
/// <param name="CoordinatorEpoch">The coordinator epoch of the last marker, or -1.</param>
/// <param name="CurrentTransactionStart">
/// The first offset of the open transaction, or null. Unique within the snapshot.
/// </param>
/// <param name="LastTimestampMs">The timestamp of the last batch or marker. Not validated.</param>
/// <param name="Batches">The most recent batches, at most five, oldest first.</param>
public sealed record ProducerSnapshotEntry(
    ProducerId Id,
    short Epoch,
    int CoordinatorEpoch,
    Offset? CurrentTransactionStart,
    long LastTimestampMs,
    IReadOnlyList<RecentBatch> Batches);
