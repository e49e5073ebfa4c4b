using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;
using Testbed.Node.Replication;
using Testbed.Wire.Records;

namespace Testbed.Maintenance.Restores;

/// <summary>
/// Turns stored batches into pieces that a new leader accepts at the same offsets. It leaves out aborted
/// records and markers, and removes producer ids, which another cluster will give out again. A batcher that
/// starts at the first offset of a piece builds the same piece again, so an interrupted restore can resume.
/// </summary>
/// <param name="buffers">The memory for decompressed and rebuilt batches.</param>
/// <param name="start">The first offset of the first piece.</param>
internal sealed class RestoreBatcher(IBuffers buffers, long start)
{
    /// <summary>Smaller batches are merged, because each piece takes a request.</summary>
    private const int CopiedMinBytes = 16 * 1024;

    private const int MergedMaxBytes = 512 * 1024;

    private readonly RecordBatchBuilder _builder = new(buffers);
    private readonly ByteBuffer _scratch = new(buffers);
    private List<RestorePiece> _pieces = [];
    private long _end = start;                 // of the finished pieces
    private long _mergedEnd;                   // of the builder's records
    private CompressionCodec? _mergedCodec;    // null unless the builder has records

    /// <summary>Returns the pieces for the records at or above <paramref name="from"/>.</summary>
    /// <param name="stored">Whole batches.</param>
    /// <param name="leftOut">The transactions whose records the topic must not get.</param>
    /// <param name="from">The first wanted offset. It becomes the end of the last batch.</param>
    public List<RestorePiece> Add(
        ReadOnlySpan<byte> stored, IEnumerable<AbortedTransaction> leftOut, ref long from)
    {
        var aborted = leftOut.ToLookup(static it => it.ProducerId.Value);
        var batches = new RecordBatchReader(stored);
        while (batches.TryRead(out var batch))
        {
            var offset = new Offset(batch.BaseOffset);
            var isAborted = batch.Attributes.IsTransactional
                && aborted[batch.ProducerId].Any(it => it.First <= offset && offset <= it.Last);
            if (!isAborted && !batch.Attributes.IsControl && batch.RecordsCount > 0)
            {
                AddBatch(batch, from);
            }
            from = long.Max(from, batch.LastOffset + 1);
        }
        EndMerged();
        _scratch.Release();
        _builder.Release();
        return Take();
    }

    /// <summary>Returns the pieces that skip the offsets after the last record.</summary>
    public List<RestorePiece> Finish(long end)
    {
        SkipTo(end);
        return Take();
    }

    private void AddBatch(in RecordBatch batch, long from)
    {
        var isAsProduced = batch.BaseOffset >= from && batch.RecordsCount == batch.LastOffsetDelta + 1
            && batch.Attributes is { TimestampType: TimestampType.CreateTime, HasDeleteHorizon: false };
        if (isAsProduced && batch.SizeInBytes >= CopiedMinBytes)
        {
            SkipTo(batch.BaseOffset);
            var copy = batch.Bytes.ToArray();
            RecordBatchPatch.RemoveProducer(copy);
            AddPiece(batch.RecordsCount, copy);
            return;
        }
        var status = RecordBody.Open(batch, _scratch, (int)Limits.StoredBatchMaxBytes, out var body);
        var records = new RecordReader(body, batch.RecordsCount);
        while (status == DecompressStatus.Ok && records.TryRead(out var record))
        {
            if (batch.OffsetOf(record) >= from)
            {
                Merge(batch, record);
            }
        }
        if (status != DecompressStatus.Ok || records.Fault != RecordFault.None)
        {
            throw new MaintenanceException(
                StopCause.StoreFailed, $"the stored batch at offset {batch.BaseOffset} cannot be decoded");
        }
    }

    private void Merge(in RecordBatch batch, in RecordView record)
    {
        var (codec, offset) = ((CompressionCodec)batch.Attributes.CodecId, batch.OffsetOf(record));
        if (_mergedCodec != codec || offset - _end >= ConditionalAppend.SkippedOffsetsMax
            || _builder.SizeInBytes >= MergedMaxBytes)
        {
            SkipTo(offset);
            _builder.Begin(new RecordBatchOptions { Codec = codec });
            _mergedCodec = codec;
        }
        _builder.AppendAt((int)(offset - _end), batch.TimestampOf(record), record);
        _mergedEnd = offset + 1;
    }

    private void SkipTo(long offset)
    {
        EndMerged();
        while (_end < offset)
        {
            AddPiece(long.Min(offset - _end, ConditionalAppend.SkippedOffsetsMax), null);
        }
    }

    private void EndMerged()
    {
        if (_mergedCodec is not null)
        {
            var built = _builder.Build();
            AddPiece(_mergedEnd - _end, built.Memory.ToArray());
            built.Release();
            _mergedCodec = null;
        }
    }

    private void AddPiece(long count, byte[]? batch)
    {
        _pieces.Add(new RestorePiece(_end, _end + count, batch));
        _end += count;
    }

    private List<RestorePiece> Take()
    {
        var taken = _pieces;
        _pieces = [];
        return taken;
    }
}

/// <summary>The offsets [Start, End) of a restored partition. Without a batch, they stay empty.</summary>
internal sealed record RestorePiece(long Start, long End, byte[]? Batch)
{
    /// <summary>The number of offsets without a record.</summary>
    public int SkippedCount => (int)(End - Start) - (Batch is null ? 0 : new RecordBatch(Batch).RecordsCount);
}
