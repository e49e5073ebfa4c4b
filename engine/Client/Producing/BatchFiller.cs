using System;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Client;

/// <summary>
/// Encodes the batches of one partition. Appends records to the open batch, and splits batches that the
/// broker rejected as too large.
/// </summary>
internal sealed class BatchFiller(ProducerPartition partition, ProducerOptions options, IBuffers buffers)
{
    /// <summary>
    /// A split reduces the size limit of new batches. The limit doubles again after this many batches, up to
    /// batch.size, because the topic may now accept larger batches.
    /// </summary>
    private const int BatchesUntilLarger = 32;

    private readonly RecordBatchBuilder _builder = new(buffers);
    private readonly RecordBatchOptions _batchOptions = new()
    {
        Codec = options.Codec,
        Level = options.CompressionLevel,
        IsTransactional = options.TransactionalId is not null,
    };
    private int _fullSizeBytes = options.BatchSizeBytes;    // reduced after a split
    private int _smallCount;                                // batches closed at the reduced size

    /// <summary>The batch that is being filled, or null.</summary>
    public ProducerBatch? Open { get; private set; }

    /// <summary>True if the open batch has reached the batch size.</summary>
    public bool IsFull => Open is not null && _builder.SizeInBytes >= _fullSizeBytes;

    public bool HasRoomFor(in ProducerRecord record) =>
        Open is not null && _builder.SizeInBytes + record.SizeBytes <= _fullSizeBytes;

    /// <summary>Copies the record into the open batch, and starts a batch if none is open.</summary>
    public ProducerBatch Append(in ProducerRecord record, long timestampMs)
    {
        if (Open is null)
        {
            Open = new ProducerBatch(partition);
            _builder.Begin(_batchOptions);
        }
        _builder.Append(timestampMs, Bytes(record.Key), Bytes(record.Value), record.Headers.Span);
        return Open;
    }

    /// <summary>Encodes the open batch.</summary>
    public ProducerBatch Close()
    {
        var batch = Open;
        Invariant.Assert(batch is not null);
        CountSmall();
        batch.Close(_builder.Build());
        _builder.Release();
        Open = null;
        return batch;
    }

    /// <summary>
    /// Keeps the first half of the records in the batch and returns a new batch with the rest. Temporarily
    /// limits new batches to half of this batch's uncompressed size.
    /// </summary>
    public ProducerBatch Split(ProducerBatch batch)
    {
        var whole = new RecordBatch(batch.Records.Memory.Span);
        var unpacked = new ByteBuffer(buffers);
        var status = RecordBody.Open(whole, unpacked, int.MaxValue, out var records);
        Invariant.Assert(status == DecompressStatus.Ok);
        _fullSizeBytes = Math.Min(_fullSizeBytes, (BatchLayout.Records + records.Length) / 2);
        _smallCount = 0;
        var reader = new RecordReader(records, whole.RecordsCount);
        var firstCount = whole.RecordsCount / 2;
        var first = Encode(whole, ref reader, firstCount);
        var rest = Encode(whole, ref reader, whole.RecordsCount - firstCount);
        unpacked.Release();
        return batch.Split(firstCount, first, rest);
    }

    private void CountSmall()
    {
        if (_fullSizeBytes < options.BatchSizeBytes && ++_smallCount == BatchesUntilLarger)
        {
            _fullSizeBytes = Math.Min(2 * _fullSizeBytes, options.BatchSizeBytes);
            _smallCount = 0;
        }
    }

    /// <summary>Discards the open batch, if any. The caller must report the failure of its records.</summary>
    public void Drop()
    {
        Open = null;
        _builder.Release();
    }

    /// <summary>Encodes the reader's next records as a new batch, keeping their sequence numbers.</summary>
    private LeasedBytes Encode(RecordBatch whole, ref RecordReader reader, int count)
    {
        var builder = new RecordBatchBuilder(buffers);
        builder.Begin(_batchOptions with
        {
            ProducerId = whole.ProducerId,
            ProducerEpoch = whole.ProducerEpoch,
            BaseSequence = ProducerBatch.SequenceAt(whole.BaseSequence, reader.ReadCount),
        });
        for (var i = 0; i < count; i++)
        {
            var isThere = reader.TryRead(out var record);
            Invariant.Assert(isThere);
            builder.AppendAt(i, whole.TimestampOf(record), record);
        }
        var bytes = builder.Build();
        builder.Release();
        return bytes;
    }

    private static OptionalBytes Bytes(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } there ? new OptionalBytes(there.Span) : OptionalBytes.Null;
}
