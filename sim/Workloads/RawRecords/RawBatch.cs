using System;
using System.Buffers.Binary;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Sim.Workloads;

/// <summary>A batch of a raw producer. Each record's value begins with the batch's number.</summary>
/// <param name="number">Unique in the partition.</param>
/// <param name="options">The producer id, epoch, sequence and codec.</param>
/// <param name="count">The number of records.</param>
internal sealed class RawBatch(int number, RecordBatchOptions options, int count)
{
    private const int SmallBytesMax = 200;
    private const int LargeBytesMax = 6_000;
    private const int TimestampOffMsMax = 3_000;

    public int Number => number;

    public int Count => count;

    public RecordBatchOptions Options => options;

    /// <summary>The batch with the preceding sequence in the same epoch.</summary>
    public RawBatch? Previous { get; init; }

    public RawFlaw Flaw { get; init; }

    /// <summary>The error with which a leader must refuse the batch, or None.</summary>
    public ErrorCode Refusal => Flaw switch
    {
        RawFlaw.None => ErrorCode.None,
        RawFlaw.Checksum => ErrorCode.CorruptMessage,
        _ => ErrorCode.InvalidRecord,
    };

    public byte[] Bytes { get; private set; } = [];

    /// <summary>The number of requests with this batch that a broker has not clearly refused.</summary>
    public int Chances { get; set; }

    /// <summary>Whether a request with acks=all has succeeded.</summary>
    public bool IsCommitted { get; set; }

    public int NextSequence => (int)((options.BaseSequence + (long)count) & int.MaxValue);

    /// <summary>The lowest Produce version that may carry the batch (KIP-110).</summary>
    public short VersionMin => (short)(options.Codec == CompressionCodec.Zstd ? 7 : 3);

    public static int NumberIn(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadInt32BigEndian(value);

    /// <summary>Timestamps are out of order, and some are equal or missing.</summary>
    public RawBatch Fill(IShard shard, Prng random)
    {
        var builder = new RecordBatchBuilder(shard.Buffers);
        builder.Begin(options);
        var hasTimestamps = random.Chance(15, 16);
        for (var i = 0; i < count; i++)
        {
            var bytesMax = random.Chance(1, 30) ? LargeBytesMax : SmallBytesMax;
            var value = new byte[random.Between(sizeof(int), bytesMax)];
            random.Fill(value);
            BinaryPrimitives.WriteInt32BigEndian(value, number);
            var timestampMs = shard.WallMs - (random.Chance(1, 2) ? 0 : random.Below(TimestampOffMsMax));
            builder.Append(hasTimestamps ? timestampMs : RecordBatch.NoTimestamp, default, value);
        }
        var built = builder.Build();
        Bytes = built.Span.ToArray();
        built.Release();
        builder.Release();
        if (random.Chance(1, 4))    // the broker must overwrite both fields
        {
            RecordBatchPatch.SetPartitionLeaderEpoch(Bytes, random.Below(100));
            RecordBatchPatch.SetCreateTime(Bytes, shard.WallMs + random.Between(-5_000, 5_000));
        }
        Spoil();
        return this;
    }

    public override string ToString() => options.ProducerId < 0
        ? $"batch {number}"
        : $"batch {number} (producer {options.ProducerId}, epoch {options.ProducerEpoch}, "
            + $"sequence {options.BaseSequence})";

    private void Spoil()
    {
        const byte Control = 0x20;
        switch (Flaw)
        {
            case RawFlaw.Checksum:
                Bytes[^1] ^= 1;
                return;
            case RawFlaw.Cut:
                Bytes = Bytes[..^1];
                return;
            case RawFlaw.Twice:
                Bytes = [.. Bytes, .. Bytes];
                return;
            case RawFlaw.BaseOffset:
                RecordBatchPatch.SetBaseOffset(Bytes, 1);
                return;
            case RawFlaw.LastOffset:
                BinaryPrimitives.WriteInt32BigEndian(Bytes.AsSpan(BatchLayout.LastOffsetDelta), count);
                break;
            case RawFlaw.Count:
                BinaryPrimitives.WriteInt32BigEndian(Bytes.AsSpan(BatchLayout.LastOffsetDelta), count);
                BinaryPrimitives.WriteInt32BigEndian(Bytes.AsSpan(BatchLayout.RecordsCount), count + 1);
                break;
            case RawFlaw.Control:
                Bytes[BatchLayout.Attributes + 1] |= Control;
                break;
            default:
                return;
        }
        RecordBatchPatch.RenewCrc(Bytes);
    }
}

/// <summary>The reasons for which a leader must refuse a <see cref="RawBatch"/>.</summary>
internal enum RawFlaw
{
    None,
    Checksum,
    Cut,
    Twice,
    BaseOffset,
    LastOffset,
    Count,
    Control,
}
