using System;
using System.Collections.Generic;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire.Records;

namespace Testbed.Node.Repairs;

/// <summary>Goes through the records of one replica in the offsets [from, end).</summary>
/// <param name="shard">The node's event loop.</param>
/// <param name="read">Returns the batches from an offset on; null if that fails.</param>
/// <param name="from">The first offset.</param>
/// <param name="end">The offset after the last one.</param>
internal sealed class RecordCursor(
    IShard shard, Func<Offset, EngineTask<ReadOnlyMemory<byte>?>> read, Offset from, Offset end)
{
    private readonly Queue<RecordSummary> _records = new();
    private ReadOnlyMemory<byte> _batches;
    private Offset _next = from;

    public bool HasFailed { get; private set; }

    /// <summary>Returns the next record without taking it; null at the end or after a failure.</summary>
    public async EngineTask<RecordSummary?> Peek()
    {
        while (_records.Count == 0 && _next < end && !HasFailed)
        {
            if (BatchFrame.Of(_batches.Span) is { Framing: BatchFraming.Whole, SizeBytes: var size })
            {
                HasFailed = !TryAdd(_batches.Span[..(int)size]);
                _batches = _batches[(int)size..];
                if (shard.ShouldYield())
                {
                    await shard.Yield();
                }
                continue;
            }
            var batches = await read(_next);
            _batches = batches ?? default;
            _next = _batches.IsEmpty ? end : _next;
            HasFailed = batches is null
                || (!_batches.IsEmpty && BatchFrame.Of(_batches.Span).Framing != BatchFraming.Whole);
        }
        return !HasFailed && _records.TryPeek(out var record) ? record : null;
    }

    /// <summary>Takes the record that <see cref="Peek"/> has returned, if it has this offset.</summary>
    public RecordSummary? TakeAt(Offset offset) =>
        _records.TryPeek(out var record) && record.Offset == offset ? _records.Dequeue() : null;

    private bool TryAdd(ReadOnlySpan<byte> bytes)
    {
        if (!BatchCheck.IsBatch(bytes) || StoredBatch.Read(bytes).EndOffset <= _next)
        {
            return false;
        }
        var (unpacked, first) = (new ByteBuffer(shard.Buffers), _next);
        var batch = new RecordBatch(bytes);
        _next = new Offset(batch.LastOffset + 1);
        var isRead = RecordBody.Open(batch, unpacked, shard.Memory.WholeBatchBytes, out var records)
            == DecompressStatus.Ok;
        var reader = new RecordReader(records, isRead ? batch.RecordsCount : 0);
        while (reader.TryRead(out var record))
        {
            if (RecordSummary.Of(batch, record) is var summary
                && summary.Offset >= first && summary.Offset < end)
            {
                _records.Enqueue(summary);
            }
        }
        unpacked.Release();
        return isRead && reader.Fault == RecordFault.None;
    }
}
