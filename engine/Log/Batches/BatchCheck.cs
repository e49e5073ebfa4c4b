using System;
using System.Buffers.Binary;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Validates record batches that are read back from a file. A header field is trusted only after the CRC or a
/// comparison with its expected value has confirmed it.
/// </summary>
internal static class BatchCheck
{
    private const int LengthOverhead = 12;
    private const int MagicPosition = 16;
    private const int CrcStart = 21;
    private const byte Magic = 2;

    /// <summary>
    /// Returns the size in bytes that the first batch declares, or 0 if its length field is incomplete or out
    /// of range.
    /// </summary>
    public static long SizeOf(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < LengthOverhead)
        {
            return 0;
        }
        return SizeFor(LengthField(bytes));
    }

    /// <summary>Returns the size of a batch with this length field, or 0 if it is out of range.</summary>
    public static long SizeFor(int lengthField)
    {
        var size = (long)lengthField + LengthOverhead;
        return size is >= StoredBatch.HeaderBytes and <= Limits.StoredBatchMaxBytes ? size : 0;
    }

    /// <summary>Reads the batchLength field. Requires at least 12 bytes.</summary>
    public static int LengthField(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadInt32BigEndian(bytes[8..]);

    /// <summary>
    /// Whether the bytes start with a batch header that has the expected base offset, a legal size and magic
    /// 2. The CRC covers none of these fields.
    /// </summary>
    public static bool HasHeader(ReadOnlySpan<byte> bytes, Offset expected) =>
        LooksLikeHeader(bytes) && BaseOffset(bytes) == expected;

    /// <summary>
    /// Like <see cref="HasHeader"/>, but accepts any base offset above <paramref name="above"/> that could be
    /// in the same segment. Offsets in one segment differ by less than 2^31.
    /// </summary>
    public static bool HasHeaderAbove(ReadOnlySpan<byte> bytes, Offset above) =>
        LooksLikeHeader(bytes)
        && BaseOffset(bytes) > above
        && BaseOffset(bytes).Value - above.Value <= int.MaxValue;

    /// <summary>
    /// Whether the CRC matches if the batch is <paramref name="size"/> bytes long. Requires at least that
    /// many bytes.
    /// </summary>
    public static bool HasRightCrc(ReadOnlySpan<byte> bytes, long size) =>
        Crc32C.Of(bytes[CrcStart..(int)size]) == StoredBatch.Read(bytes).Crc;

    /// <summary>
    /// Whether the bytes start with a complete batch that has a valid CRC and the expected base offset. Does
    /// not check the leader epoch.
    /// </summary>
    public static bool IsValid(ReadOnlySpan<byte> bytes, Offset expected) =>
        HasHeader(bytes, expected) && IsWhole(bytes);

    /// <summary>
    /// Like <see cref="IsValid"/>, but accepts any base offset above <paramref name="above"/>.
    /// </summary>
    public static bool IsValidAbove(ReadOnlySpan<byte> bytes, Offset above) =>
        HasHeaderAbove(bytes, above) && IsWhole(bytes);

    /// <summary>Whether the bytes are exactly one batch with a valid CRC.</summary>
    public static bool IsBatch(ReadOnlySpan<byte> bytes) =>
        LooksLikeHeader(bytes) && SizeOf(bytes) == bytes.Length && IsWhole(bytes);

    /// <summary>
    /// Whether the bytes are exactly one message of format 0 or 1. After the magic, such a message has one
    /// byte of attributes, a timestamp in format 1, and a key and a value with 32-bit lengths.
    /// </summary>
    public static bool IsOldMessage(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length <= MagicPosition || bytes[MagicPosition] >= Magic)
        {
            return false;
        }
        long at = MagicPosition + 2 + (bytes[MagicPosition] * sizeof(long));
        var fieldCount = 0;
        for (; fieldCount < 2 && at + sizeof(int) <= bytes.Length; fieldCount++)
        {
            at += sizeof(int) + Math.Max(0L, BinaryPrimitives.ReadInt32BigEndian(bytes[(int)at..]));
        }
        return fieldCount == 2 && at == bytes.Length;
    }

    private static bool LooksLikeHeader(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= StoredBatch.HeaderBytes && bytes[MagicPosition] == Magic && SizeOf(bytes) > 0;

    private static bool IsWhole(ReadOnlySpan<byte> bytes)
    {
        var size = SizeOf(bytes);
        if (size > bytes.Length || !HasRightCrc(bytes, size))
        {
            return false;
        }
        var batch = StoredBatch.Read(bytes);
        return batch.EndOffset > batch.BaseOffset;
    }

    private static Offset BaseOffset(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadInt64BigEndian(bytes));
}
