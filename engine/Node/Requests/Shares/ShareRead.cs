using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.ShareLeaders;
using Testbed.Node.Shares;
using Testbed.Wire;

namespace Testbed.Node.Requests.Shares;

/// <summary>
/// One read of a share partition for a fetch. Only the batch headers are read, because the records are sent
/// from the file.
/// </summary>
internal sealed class ShareRead(IShard shard, SharePartition share, long from)
{
    private readonly PartitionLog _log = share.Partition.Log;
    private readonly Offset _bound = share.Bound;
    private readonly bool _isReadCommitted = share.Core.Terms.IsReadCommitted;
    private readonly List<OfferedBatch> _batches = [];
    private readonly List<int> _positions = [0];    // in the slice, of each batch and of their end
    private LogSlice _slice;

    public int SizeBytes => _positions[^1];

    /// <summary>The records in the batches that no member has.</summary>
    public long FreeCount { get; private set; }

    public ErrorCode Error { get; private set; }

    /// <summary>Finds batches with the wanted number of free records. Call <see cref="End"/> later.</summary>
    public async EngineTask Run(long recordsMax, int bytesMax, bool atLeastOne)
    {
        share.BeginLogRead();
        _slice = await _log.Read(new Offset(from), _bound, bytesMax, atLeastOne);
        var isRead = _slice.Status == IoStatus.Ok && (_slice.SizeBytes == 0 || await Walk(recordsMax));
        if (!isRead || !_log.IsUsable)
        {
            _batches.Clear();
            Error = _slice.Damage is null ? ReadErrors.Of(_log) : ErrorCode.CorruptMessage;
        }
        else if (from < _log.StartOffset.Value || (_slice.SizeBytes > 0 && !_log.StillHas(_slice)))
        {
            // The index of aborted transactions may have left with the segment.
            shard.Trace.Mark("share-read-overtaken");
            _batches.Clear();
        }
        else if (_slice.SizeBytes == 0 && atLeastOne)
        {
            _batches.Add(new(from, _bound.Value, IsHidden: true));    // compaction has removed the rest
        }
    }

    /// <summary>Locks records for the member, and returns them with the batches that contain them.</summary>
    public (List<ShareRange> Ranges, RecordData Records) Acquire(ShareDemand demand)
    {
        var ranges = share.IsClosed ? [] : share.Core.Acquire(demand, from, _batches, shard.Now);
        if (ranges.Count == 0)
        {
            return (ranges, RecordData.Empty);
        }
        Invariant.Assert(ranges[0].First >= from);
        Invariant.Assert(ranges[^1].End <= _bound.Value);
        shard.Trace.Emit(new ShareRecordsAcquired(share.Key, demand.Member, ranges));
        var start = _positions[_batches.FindIndex(batch => batch.End > ranges[0].First)];
        var end = _positions[_batches.FindLastIndex(batch => batch.First < ranges[^1].End) + 1];
        return (ranges, RecordData.Of(new(_slice.Range.File, _slice.Range.Offset + start, end - start)));
    }

    /// <summary>Unpins the segment and lets the next fetch read.</summary>
    public void End()
    {
        _slice.Release();
        share.EndLogRead();
    }

    private async EngineTask<bool> Walk(long recordsMax)
    {
        var (core, start) = (share.Core, (int)_slice.Range.Offset);
        var walker = new BatchWalker(shard, _log.Disk, _slice.Range.File, start);
        var headers = new List<StoredBatch>();
        while (SizeBytes < _slice.SizeBytes && FreeCount < Math.Min(recordsMax, core.Terms.LocksMax)
            && await walker.Peek(start + _slice.SizeBytes) is { } batch)
        {
            walker.Advance(batch);
            headers.Add(batch);
            _positions.Add(walker.Position - start);
            FreeCount += core.CountFree(batch.BaseOffset.Value, batch.EndOffset.Value);
        }
        walker.Release();
        var aborted = walker.Status != IoStatus.Ok ? null
            : _isReadCommitted ? await _log.AbortedTransactions(new Offset(from), headers[^1].EndOffset)
            : [];
        if (aborted is not null)
        {
            _batches.AddRange(headers.Select(it => new OfferedBatch(
                it.BaseOffset.Value, Offset.Min(it.EndOffset, _bound).Value, IsHidden(it, aborted))));
        }
        return aborted is not null;
    }

    private static bool IsHidden(StoredBatch batch, List<AbortedTransaction> aborted) =>
        batch.Attributes.IsControl || (batch.Attributes.IsTransactional && aborted.Exists(it =>
            it.ProducerId == batch.Producer.ProducerId
            && it.First < batch.EndOffset && batch.BaseOffset <= it.Last));
}
