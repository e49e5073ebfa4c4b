using System;
using System.Collections.Generic;
using System.Linq;
using FsCheck;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Restores;
using Testbed.Tests.Shared;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Draws stored batches of every kind, and checks the pieces that a restore makes of them.</summary>
public sealed class RestoreBatcherTests
{
    private const long FirstOffset = 3_000_000_000;    // needs several skipping pieces

    private readonly BufferPool _buffers = new(retainedBytesMax: 0, poison: true);

    [SeededProperty]
    public void Pieces_have_the_committed_records_and_are_the_same_after_a_resumption(DoNotSize<int> seed)
    {
        var random = new Random(seed.Item);
        var (slice, committed, end) = Draw(random);
        var from = FirstOffset + random.Next(3);

        var pieces = Pieces(slice, start: 0, from, end);

        Assert.Equal([0, .. pieces.Select(it => it.End)], [.. pieces.Select(static it => it.Start), end]);
        Assert.Equal(committed.Where(it => it.Offset >= from), pieces.SelectMany(Records));
        var resumed = random.Next(pieces.Count);
        var start = pieces[resumed].Start;
        var again = Pieces(slice, start, long.Max(start, from), end);
        Assert.Equal(pieces[resumed..].Select(Text), again.Select(Text));
    }

    private static string Text(RestorePiece it) =>
        $"{it.Start} {it.End} {Convert.ToHexString(it.Batch ?? [])}";

    private List<RestorePiece> Pieces(RemoteSlice slice, long start, long from, long end)
    {
        var batcher = new RestoreBatcher(_buffers, start);
        return [.. batcher.Add(slice.Records.Span, slice.Aborted, ref from), .. batcher.Finish(end)];
    }

    /// <summary>Also checks that a leader accepts the batch.</summary>
    private List<(long Offset, long TimestampMs, int ValueBytes)> Records(RestorePiece piece)
    {
        var found = new List<(long, long, int)>();
        if (piece.Batch is null)
        {
            return found;
        }
        var scratch = new ByteBuffer(_buffers);
        byte[] sent = [.. piece.Batch];
        RecordBatchPatch.SetBaseOffset(sent, 0);
        var rules = new ProduceRules { SkippedOffsets = piece.SkippedCount };
        Assert.True(BatchValidator.Validate(sent, rules, 13, 0, scratch).IsOk);
        Assert.Equal(piece.SkippedCount == 0, BatchValidator.Validate(sent, new(), 13, 0, scratch).IsOk);
        var batch = new RecordBatch(piece.Batch);
        Assert.False(batch.HasProducerId);
        Assert.Equal(piece.End - piece.Start, batch.LastOffsetDelta + 1);
        RecordBody.Open(batch, scratch, int.MaxValue / 2, out var body);
        var records = new RecordReader(body, batch.RecordsCount);
        while (records.TryRead(out var it))
        {
            found.Add((piece.Start + it.OffsetDelta, batch.TimestampOf(it), it.Value.Bytes.Length));
        }
        return found;
    }

    private (RemoteSlice Slice, List<(long Offset, long, int)> Committed, long End) Draw(Random random)
    {
        var (bytes, aborted) = (new List<byte>(), new List<AbortedTransaction>());
        var (committed, next) = (new List<(long, long, int)>(), FirstOffset);
        for (var i = 0; i < 20; i++)
        {
            var (isAborted, isMarker) = (random.Next(5) == 0, random.Next(6) == 0);
            var isAppendTime = random.Next(4) == 0;
            var options = new RecordBatchOptions
            {
                BaseOffset = next,
                Codec = random.Next(3) == 0 ? CompressionCodec.Lz4 : CompressionCodec.None,
                ProducerId = 7,
                IsTransactional = true,
                IsControl = isMarker,
                TimestampType = isAppendTime ? TimestampType.LogAppendTime : TimestampType.CreateTime,
                MaxTimestampMs = isAppendTime ? 999 : null,
                DeleteHorizonMs = random.Next(8) == 0 ? 5 : null,
            };
            var records = new List<(long Offset, long TimestampMs, int ValueBytes)>();
            for (var count = random.Next(1, 5); count > 0; count--)
            {
                next += random.Next(8) == 0 ? 2 : 0;    // as after compaction
                records.Add((next++, isAppendTime ? 999 : random.Next(900), random.Next(3) * 6_000));
            }
            bytes.AddRange(Build(options, records));
            committed.AddRange(isAborted || isMarker ? [] : records);
            var transaction = new AbortedTransaction(new(7), new(options.BaseOffset), new(next - 1), default);
            aborted.AddRange(isAborted ? [transaction] : []);
        }
        return (new(RemoteStatus.Ok) { Records = bytes.ToArray(), Aborted = aborted }, committed, next);
    }

    private byte[] Build(RecordBatchOptions options, List<(long Offset, long Ms, int ValueBytes)> records)
    {
        var (builder, single) = (new RecordBatchBuilder(_buffers), new RecordBatchBuilder(_buffers));
        builder.Begin(options);
        foreach (var (offset, timestampMs, valueBytes) in records)
        {
            single.Begin(RecordBatchOptions.Default);
            single.Append(0, OptionalBytes.Null, new OptionalBytes(new byte[valueBytes]));
            var reader = new RecordReader(new RecordBatch(single.Build().Memory.Span).Body, 1);
            Assert.True(reader.TryRead(out var it));
            var isReplaced = options.TimestampType == TimestampType.LogAppendTime;
            builder.AppendAt((int)(offset - options.BaseOffset), isReplaced ? 1 : timestampMs, it);
        }
        return builder.Build().Memory.ToArray();
    }
}
