using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Client;

/// <summary>
/// The fetched data of one partition, decoded batch by batch on demand. Skips control batches and, with
/// read_committed, aborted transactions. An incomplete last batch is dropped. It comes first in the next
/// fetch, and brokers always send the first batch in full.
/// </summary>
internal sealed class FetchedBytes
{
    private readonly BatchDecoder _decoder;
    private readonly AbortedTransactions? _aborted;    // null with read_uncommitted
    private readonly List<ConsumedRecord> _decoded = [];    // records of the current batch
    private int _takenCount;                // decoded records already returned
    private Offset _decodedEnd;             // position after the decoded records
    private ReadOnlyMemory<byte> _rest;     // batches that are not decoded yet

    public FetchedBytes(FetchResponsePartitionData data, IsolationLevel isolation, BatchDecoder decoder)
    {
        _rest = data.Records.Memory;
        _decoder = decoder;
        _aborted = isolation == IsolationLevel.ReadCommitted
            ? new AbortedTransactions(data.AbortedTransactions)
            : null;
        ReadableEnd = new Offset(_aborted is null ? data.HighWatermark : data.LastStableOffset);
    }

    /// <summary>The high watermark of the response, or its last stable offset with read_committed.</summary>
    public Offset ReadableEnd { get; }

    /// <summary>The leader epoch of the last decoded batch; null before the first.</summary>
    public LeaderEpoch? LastEpoch { get; private set; }

    public bool IsEmpty => _rest.IsEmpty && _takenCount == _decoded.Count;

    /// <summary>
    /// Takes at most <paramref name="countMax"/> records from <paramref name="position"/> on, and advances
    /// the position. After an error, the position and the remaining data stay at the damaged batch.
    /// </summary>
    public ErrorCode Take(ref Offset position, int countMax, List<ConsumedRecord> into)
    {
        while (!IsEmpty && into.Count < countMax)
        {
            if (_takenCount == _decoded.Count)
            {
                var error = DecodeNext(position);
                if (error != ErrorCode.None)
                {
                    return error;
                }
            }
            var count = Math.Min(_decoded.Count - _takenCount, countMax - into.Count);
            into.AddRange(CollectionsMarshal.AsSpan(_decoded).Slice(_takenCount, count));
            _takenCount += count;
            position = _takenCount == _decoded.Count ? _decodedEnd : into[^1].Offset + 1;
        }
        return ErrorCode.None;
    }

    /// <summary>
    /// Decodes the records of the next batch from <paramref name="position"/> on. A batch that exceeds the
    /// memory limit is decoded in parts, over several calls.
    /// </summary>
    private ErrorCode DecodeNext(Offset position)
    {
        _decoded.Clear();
        (_takenCount, _decodedEnd) = (0, position);
        var frame = BatchFrame.Of(_rest.Span);
        if (frame.Framing == BatchFraming.Partial)
        {
            _rest = default;
            return ErrorCode.None;
        }
        if (frame.Framing != BatchFraming.Whole)
        {
            return frame.Framing == BatchFraming.Legacy
                ? ErrorCode.UnsupportedForMessageFormat
                : ErrorCode.CorruptMessage;
        }
        var bytes = _rest[..(int)frame.SizeBytes];
        var batch = new RecordBatch(bytes.Span);
        if (!batch.IsCrcValid)
        {
            return ErrorCode.CorruptMessage;
        }
        var end = new Offset(batch.LastOffset) + 1;
        var isWhole = true;
        if (end > position)
        {
            var error = Decode(batch, bytes, position, out isWhole);
            if (error != ErrorCode.None)
            {
                return error;
            }
            _decodedEnd = isWhole ? end : _decoded[^1].Offset + 1;
            LastEpoch = new LeaderEpoch(batch.PartitionLeaderEpoch);
        }
        _rest = isWhole ? _rest[bytes.Length..] : _rest;
        return ErrorCode.None;
    }

    private ErrorCode Decode(
        in RecordBatch batch, ReadOnlyMemory<byte> bytes, Offset position, out bool isWhole)
    {
        isWhole = true;
        var isHidden = _aborted is not null && _aborted.Hides(batch);
        if (!batch.Attributes.IsControl)
        {
            return isHidden ? ErrorCode.None : _decoder.Decode(bytes, position, _decoded, out isWhole);
        }
        var reader = new RecordReader(batch.Body, batch.RecordsCount);
        if (isHidden
            && reader.TryRead(out var marker)
            && ControlRecordKey.TryRead(marker.Key, out var key)
            && key.Type == ControlRecordType.Abort)
        {
            _aborted!.OnAborted(batch.ProducerId);
        }
        return ErrorCode.None;
    }
}
