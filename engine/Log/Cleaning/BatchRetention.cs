namespace Testbed.Log;

/// <summary>
/// Decides whether compaction keeps a batch. Aborted data is removed immediately (KIP-98). A transaction
/// marker is kept while any record of its transaction remains. After that it is kept until its delete horizon
/// has passed and all replicas have compacted past it (KIP-534, KAFKA-14055). Markers are never deduplicated
/// by key. Other control records are always kept.
/// </summary>
/// <remarks>
/// The last batch of an active producer is kept, even if empty, so that replaying the log gives the same
/// sequences and epochs (KAFKA-5490). The last batch of the new segment is kept too, so that the segment ends
/// where the replaced segments ended. Recovery uses that end offset to finish an interrupted swap.
/// </remarks>
public static class BatchRetention
{
    public static BatchKeeping Of(in CleanedBatch batch, in RemovalRule rule) => new(
        KeepsRecords: !batch.IsSettled
            || (batch.IsControl && !rule.MayRemove(batch.Last, batch.DeleteHorizonMs)),
        KeepsHeader: batch.IsLastOfProducer || batch.IsLastOfGroup,
        StartsHorizon: batch is { IsControl: true, IsSettled: true, DeleteHorizonMs: null });
}
