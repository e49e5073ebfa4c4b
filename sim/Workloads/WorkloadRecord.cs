using System;
using System.Buffers.Binary;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Wire.Records;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Builds records that identify their producer and sequence number, with optional random keys and headers.
/// <code>
///   value: producer int64 | sequence int64 | padding (half constant so that it compresses, half random)
/// </code>
/// </summary>
internal static class WorkloadRecord
{
    private const int ValueHeaderBytes = 16;
    private const int KeyBytesMax = 20;
    private const byte Filling = (byte)'.';    // not 0, because zeroed sectors look like crash damage
    private const int HeadersMax = 3;
    private const long LateMsMax = 300;    // some timestamps differ from the send time by up to this

    public static ProducerRecord Make(
        TopicPartition partition, long producer, long sequence, int valueBytesMax, Prng random, long nowMs)
    {
        var value = new byte[ValueHeaderBytes + random.Below(valueBytesMax)];
        value.AsSpan().Fill(Filling);
        BinaryPrimitives.WriteInt64BigEndian(value, producer);
        BinaryPrimitives.WriteInt64BigEndian(value.AsSpan(sizeof(long)), sequence);
        random.Fill(value.AsSpan(ValueHeaderBytes + (value.Length - ValueHeaderBytes) / 2));
        var key = random.Chance(1, 2) ? Bytes(random, random.Below(KeyBytesMax)) : null;
        return new ProducerRecord(partition.Topic, OrNull(key), value)
        {
            Partition = partition.Partition,
            Headers = Headers(random),
            TimestampMs = random.Chance(1, 8) ? nowMs + random.Between(-LateMsMax, LateMsMax) : nowMs,
        };
    }

    public static RecordIdentity IdentityOf(in ProducerRecord record)
    {
        var hash = Add(Add(StableHash.Seed, record.Key), record.Value);
        foreach (var header in record.Headers.Span)
        {
            hash = Add(StableHash.Add(hash, Encoding.UTF8.GetString(header.Key.Span)), header.Value);
        }
        hash = StableHash.Add(hash, record.TimestampMs.GetValueOrDefault());
        return Identity(record.Value.GetValueOrDefault().Span, hash)
            ?? throw new InvariantException("the record's value lacks the workload's header");
    }

    /// <summary>Returns null if the value is too short to come from a workload.</summary>
    public static RecordIdentity? IdentityOf(in ConsumedRecord record)
    {
        var hash = Add(Add(StableHash.Seed, record.Key), record.Value);
        foreach (var header in record.Headers)
        {
            hash = Add(StableHash.Add(hash, header.Key), header.Value);
        }
        hash = StableHash.Add(hash, record.TimestampMs);
        return Identity(record.Value.GetValueOrDefault().Span, hash);
    }

    private static RecordIdentity? Identity(ReadOnlySpan<byte> value, ulong hash) =>
        value.Length < ValueHeaderBytes
            ? null
            : new RecordIdentity(
                BinaryPrimitives.ReadInt64BigEndian(value),
                BinaryPrimitives.ReadInt64BigEndian(value[sizeof(long)..]),
                StableHash.Finish(hash));

    internal static ulong Add(ulong hash, ReadOnlyMemory<byte>? bytes) =>
        bytes is { } there
            ? StableHash.Add(StableHash.Add(hash, there.Length), Crc32C.Of(there.Span))
            : StableHash.Add(hash, -1);

    private static RecordHeader[] Headers(Prng random)
    {
        var headers = new RecordHeader[random.Below(HeadersMax + 1)];
        for (var i = 0; i < headers.Length; i++)
        {
            var value = random.Chance(1, 4) ? null : Bytes(random, random.Below(KeyBytesMax));
            headers[i] = new RecordHeader(random.Below(2) == 0 ? "h0" : "h1", OrNull(value));
        }
        return headers;
    }

    private static byte[] Bytes(Prng random, int count)
    {
        var bytes = new byte[count];
        random.Fill(bytes);
        return bytes;
    }

    /// <summary>
    /// Converts an array and preserves null. The implicit conversion would turn null into empty memory, even
    /// in a conditional expression.
    /// </summary>
    internal static ReadOnlyMemory<byte>? OrNull(byte[]? bytes)
    {
        if (bytes is null)
        {
            return null;
        }
        return bytes;
    }
}
