using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Rebuilds the indexes of one segment from its batches. The transaction index needs the producer state at
/// the segment's base offset, which comes from a snapshot or from replaying earlier segments.
/// </summary>
internal sealed class IndexRebuild(IShard shard, LogStore store, int indexIntervalBytes)
{
    /// <summary>
    /// Rebuilds the indexes and installs them in the segment, including batches written during the rebuild.
    /// Returns Failed if the segment contains an invalid batch.
    /// </summary>
    public EngineTask<IoStatus> Run(Segment segment, IFile file) => Make(segment, file, proof: null);

    /// <summary>
    /// Verifies the transaction index of an open segment, and replaces the indexes if it does not match the
    /// batches. Kafka writes no checksum for a `.txnindex` file, and a lost one looks like a segment without
    /// aborted transactions.
    /// </summary>
    public EngineTask<IoStatus> Prove(Segment segment, bool isExact) =>
        Make(segment, segment.File!, new AbortedIndexVerifier(isExact));

    private async EngineTask<IoStatus> Make(Segment segment, IFile file, AbortedIndexVerifier? proof)
    {
        if (segment.IsBeyondRebuild)
        {
            return IoStatus.Failed;
        }
        var checkedAtStart = segment.Checked;
        var indexes = new SegmentIndexes(segment.BaseOffset, indexIntervalBytes);
        var aborted = new AbortedTransactionIndex();
        var replay = new ProducerReplay(shard, store);
        var status = await replay.Run(segment.BaseOffset);
        if (status != IoStatus.Ok)
        {
            return status;
        }
        var previousEnd = segment.BaseOffset;
        var restedAt = 0;
        var walker = new BatchWalker(shard, store.Disk, file, 0, shard.Knobs.SegmentWalkBytes);
        while (walker.Position < segment.SizeBytes)
        {
            if (walker.Position - restedAt >= shard.Knobs.IndexRebuildBytesPerTurn)
            {
                // Yield to other work, because reads from the page cache complete without waiting.
                restedAt = walker.Position;
                await shard.Delay(0);
            }
            if (await walker.Peek(segment.SizeBytes) is not { } batch || !segment.CanHold(batch, previousEnd))
            {
                status = walker.Status == IoStatus.Ok ? IoStatus.Failed : walker.Status;
                segment.Damage ??= walker.HasRead
                    ? $"no valid record batch at position {walker.Position} of {file.Path}"
                    : null;
                segment.IsBeyondRebuild = walker.HasRead && segment.Checked == checkedAtStart;
                break;
            }
            previousEnd = batch.EndOffset;
            indexes.OnBatch(batch.Span, walker.Position);
            var marker = batch.Attributes.IsControl ? await walker.Bytes(batch) : default;
            if (replay.States.OnAppended(batch, marker.Span, shard.Now) is { IsAborted: true } ended)
            {
                aborted.Add(ended.ToAborted());
            }
            walker.Advance(batch);
        }
        walker.Release();
        if (status != IoStatus.Ok || segment.Checked != checkedAtStart)
        {
            return status == IoStatus.Ok ? IoStatus.Failed : status;
        }
        if (proof?.Holds(segment.Aborted!, aborted) != true)
        {
            indexes.Seal();
            segment.Load(file, indexes, aborted);
            segment.Saved = default;
            store.HasUnsavedRepairs |= store.IsActive(segment);
        }
        segment.MarkAbortedProven();
        return IoStatus.Ok;
    }
}
