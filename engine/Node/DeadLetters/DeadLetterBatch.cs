using System;
using System.Collections.Generic;
using System.Text;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Node.Shares;
using Testbed.Wire.Records;

namespace Testbed.Node.DeadLetters;

/// <summary>Builds a record batch in Kafka's format from as many of the first dead letters as fit.</summary>
/// <param name="shard">Gives the buffers and the time.</param>
/// <param name="group">The share group.</param>
/// <param name="source">The partition whose records the group has given up.</param>
/// <param name="letters">In offset order.</param>
/// <param name="bytesMax">The largest batch that the dead-letter topic takes.</param>
internal sealed class DeadLetterBatch(
    IShard shard, string group, TopicPartition source, IReadOnlyList<DeadLetter> letters, int bytesMax)
{
    /// <summary>Only a batch with a single record is larger.</summary>
    public const int UsualBytesMax = 256 * 1024;

    public const string Deleted = "is deleted or compacted away";
    public const string Damaged = "is damaged";

    private const string TooLarge = "is too large for the max.message.bytes of the dead-letter topic";
    private const int FramingBytesMax = 10;    // a record's length, attributes, deltas and header count

    private readonly RecordBatchBuilder _builder = Begun(new(shard.Buffers));
    private readonly long _wallMs = shard.WallMs;
    private bool _isFull;

    public int Count => _builder.RecordsCount;

    /// <summary>The letters that lack a wanted copy; null if there are none.</summary>
    public DeadLettersUncopied? Uncopied { get; private set; }

    /// <summary>The source offset of the next letter; null if the batch takes no more.</summary>
    public long? NextOffset => _isFull || Count == letters.Count ? null : letters[Count].Offset;

    /// <summary>Adds the letters below an offset with their headers only.</summary>
    /// <param name="offsetEnd">The exclusive end of their source offsets.</param>
    /// <param name="reason">Why they cannot be copied; null if the group wants no copies.</param>
    public void AddBare(long offsetEnd, string? reason)
    {
        while (NextOffset is { } offset && offset < offsetEnd)
        {
            if (TryAdd(OptionalBytes.Null, OptionalBytes.Null) && reason is not null)
            {
                var known = Uncopied ?? new(group, source, 0, $"offset {offset} {reason}");
                Uncopied = known with { Count = known.Count + 1 };
            }
        }
    }

    /// <summary>Adds at least one letter from batches that were read at <see cref="NextOffset"/>.</summary>
    public void AddCopies(ReadOnlySpan<byte> stored)
    {
        var batches = new RecordBatchReader(stored);
        while (NextOffset is { } next && (Count == 0 || !shard.ShouldYield())
            && batches.TryRead(out var batch))
        {
            if (!batch.IsCrcValid)
            {
                break;    // its last offset may be wrong
            }
            if (next <= batch.LastOffset)
            {
                var isIntact = batch.Attributes.IsControl || TryCopy(batch);
                AddBare(batch.LastOffset + 1, isIntact ? Deleted : Damaged);
            }
        }
        AddBare(letters[0].Offset + 1, Damaged);
    }

    public byte[] Build()
    {
        Invariant.Assert(Count > 0);
        var batch = _builder.Build();
        var bytes = batch.Memory.ToArray();
        batch.Release();
        return bytes;
    }

    public void Release() => _builder.Release();

    private static RecordBatchBuilder Begun(RecordBatchBuilder builder)
    {
        builder.Begin(RecordBatchOptions.Default);
        return builder;
    }

    private bool TryCopy(RecordBatch batch)
    {
        var window = new ByteBuffer(shard.Buffers);
        var records = new StreamedRecordReader(
            batch, window, shard.Memory.StreamedBatchBytes, wholeMaxBytes: bytesMax + UsualBytesMax);
        while (NextOffset <= batch.LastOffset && records.TryRead(out var record))
        {
            var offset = batch.OffsetOf(record);
            AddBare(offset, Deleted);
            if (NextOffset == offset && (records.Encoded.IsEmpty || !TryAdd(record.Key, record.Value)))
            {
                AddBare(offset + 1, TooLarge);
            }
        }
        var isIntact = records is { Fault: RecordFault.None, Status: DecompressStatus.Ok };
        records.Dispose();
        window.Release();
        return isIntact;
    }

    /// <summary>Fails if the copy fits into no batch, or if this batch is now full.</summary>
    private bool TryAdd(OptionalBytes key, OptionalBytes value)
    {
        var headers = HeadersOf(letters[Count]);
        var sizeBytes = FramingBytesMax
            + RecordWriter.SizeOf(key) + RecordWriter.SizeOf(value) + RecordWriter.SizeOf(headers);
        if (BatchLayout.Records + sizeBytes > bytesMax && !(key.IsNull && value.IsNull))
        {
            return false;
        }
        _isFull = Count > 0 && _builder.SizeInBytes + sizeBytes > int.Min(bytesMax, UsualBytesMax);
        if (!_isFull)
        {
            _builder.Append(_wallMs, key, value, headers);
        }
        return !_isFull;
    }

    private RecordHeader[] HeadersOf(DeadLetter letter) =>
    [
        Header("__dlq.errors.topic", source.Topic),
        Header("__dlq.errors.partition", $"{source.Partition}"),
        Header("__dlq.errors.offset", $"{letter.Offset}"),
        Header("__dlq.errors.group", group),
        Header("__dlq.errors.delivery.count", $"{letter.DeliveryCount}"),
        Header(
            "__dlq.errors.message",
            letter.IsRejected
                ? "Offset rejected by client."
                : "Offset delivery count exceeded the threshold."),
    ];

    private static RecordHeader Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));
}
