using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Tests.Engine.Node.Extremes;

/// <summary>Draws valid record batches that decompress to many bytes, records or headers.</summary>
internal sealed class ExtremeBatches(Random random, int maxBytes)
{
    private static readonly long[] Numbers = [long.MinValue, -2, -1, 0, 1, int.MaxValue, long.MaxValue];

    private readonly Dictionary<(CompressionCodec, int Shape, int Bytes), byte[]> _built = [];

    public byte[] Next()
    {
        if (random.Next(4) == 0)
        {
            var numbers = random.GetItems(Numbers, 4);
            var options = new RecordBatchOptions
            {
                ProducerId = numbers[0],
                ProducerEpoch = (short)(numbers[1] & short.MaxValue),
                BaseSequence = (int)(numbers[2] & int.MaxValue),
            };
            return Of(options, count: 3, valueBytes: 1, timestampMs: numbers[3]);
        }
        var bytes = random.GetItems([maxBytes / 120, maxBytes / 8, maxBytes / 2, 3 * maxBytes], 1)[0];
        var isHuge = bytes > maxBytes;
        var codec = isHuge ? CompressionCodec.Zstd : (CompressionCodec)random.Next(5);
        var key = (codec, Shape: random.Next(isHuge ? 2 : 5), bytes);
        return _built.GetValueOrDefault(key) ?? (_built[key] = key.Shape switch
        {
            0 => Of(new() { Codec = codec }, count: 1, valueBytes: bytes),
            1 => Of(new() { Codec = codec }, count: 300, valueBytes: bytes / 300),
            2 => Of(new() { Codec = codec }, count: bytes / 100, valueBytes: 0),
            3 => Of(new() { Codec = codec }, count: 1, valueBytes: 0, headerCount: bytes / 8),
            _ => Of(new() { Codec = codec }, count: 1_001, valueBytes: 0, timestampMs: long.MaxValue),
        });
    }

    /// <summary>Builds a batch of records with zeros as values. Each key occurs twice.</summary>
    public static byte[] Of(
        RecordBatchOptions options, int count, int valueBytes, int headerCount = 0, long timestampMs = -1)
    {
        var builder = new RecordBatchBuilder(new BufferPool(retainedBytesMax: 0, poison: false));
        var value = new byte[valueBytes];
        var headers = Enumerable.Repeat(new RecordHeader("", null), headerCount).ToArray();
        builder.Begin(options);
        for (var i = 0; i < count; i++)
        {
            builder.Append(timestampMs, BitConverter.GetBytes(i / 2), value, headers);
        }
        return builder.Build().Span.ToArray();
    }
}
