using System;
using System.Buffers.Binary;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Builds and parses the records of compacted topics. The key has 8 bytes. The record's sequence number is in
/// a header, so that tombstones have one too.
/// </summary>
internal static class KeyedRecord
{
    private const string NumberHeader = "n";

    public static ProducerRecord Make(
        string topic, long key, long number, bool isDeletion, int valueBytesMax, Prng random, long nowMs)
    {
        byte[]? value = isDeletion ? null : new byte[random.Below(valueBytesMax)];
        random.Fill(value);
        return new ProducerRecord(topic, Bytes(key), WorkloadRecord.OrNull(value))
        {
            Partition = 0,
            TimestampMs = nowMs,
            Headers = new[] { new RecordHeader(NumberHeader, Bytes(number).AsMemory()) },
        };
    }

    /// <summary>Returns null if the record does not have this format.</summary>
    public static (long Key, long Number)? Read(in ConsumedRecord record)
    {
        if (record.Key is not { Length: sizeof(long) } key || record.Headers.Count != 1)
        {
            return null;
        }
        var header = record.Headers[0];
        return header.Key == NumberHeader
            && header.Value is { Length: sizeof(long) } number
            ? (Int64(key.Span), Int64(number.Span))
            : null;
    }

    private static long Int64(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt64BigEndian(bytes);

    private static byte[] Bytes(long number)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }
}
