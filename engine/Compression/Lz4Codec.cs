using System;
using System.Buffers.Binary;
using K4os.Compression.LZ4;

namespace Testbed.Compression;

/// <summary>
/// The lz4 codec. Writes frames of 64 KiB blocks, like Kafka's clients, which also require the blocks to be
/// independent. See <see cref="Lz4Frame"/> for the layout.
/// </summary>
internal static class Lz4Codec
{
    private const int BlockBytes = 64 * 1024;
    private const int ThoroughLevelMin = 3;     // the lowest LZ4 HC (high compression) level
    private const int ThoroughLevelMax = 12;    // the highest LZ4 HC level
    private const uint IsStored = 1u << 31;

    /// <summary>
    /// The frame header: independent 64 KiB blocks, no content size, only a header checksum.
    /// </summary>
    private static ReadOnlySpan<byte> Header => [0x04, 0x22, 0x4D, 0x18, 0x60, 0x40, 0x82];

    public static DecompressStatus Decompress(ReadOnlySpan<byte> input, ByteBuffer output, int lengthMax)
    {
        if (!Lz4Frame.TryBegin(ref input, out var frame))
        {
            return DecompressStatus.Corrupt;
        }
        while (true)
        {
            if (frame.Step(ref input, output, lengthMax) is { } ended)
            {
                return ended;
            }
        }
    }

    public static void Compress(int level, ReadOnlySpan<byte> input, ByteBuffer output)
    {
        var effort = level == CompressionLevels.Lz4Default
            ? LZ4Level.L00_FAST
            : (LZ4Level)Math.Clamp(level, ThoroughLevelMin, ThoroughLevelMax);
        output.Append(Header);
        while (!input.IsEmpty)
        {
            var sizeBytes = Math.Min(input.Length, BlockBytes);
            AppendBlock(input[..sizeBytes], effort, output);
            input = input[sizeBytes..];
        }
        AppendNumber(output, 0);
    }

    /// <summary>Appends one block, uncompressed if compression would not make it smaller.</summary>
    private static void AppendBlock(ReadOnlySpan<byte> block, LZ4Level effort, ByteBuffer output)
    {
        var room = output.Reserve(sizeof(uint) + block.Length);
        var packed = LZ4Codec.Encode(block, room.Slice(sizeof(uint), block.Length - 1), effort);
        if (packed > 0)
        {
            AppendNumber(output, (uint)packed);
            output.Advance(packed);
        }
        else
        {
            AppendNumber(output, (uint)block.Length | IsStored);
            output.Append(block);
        }
    }

    private static void AppendNumber(ByteBuffer output, uint number)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(output.Reserve(sizeof(uint)), number);
        output.Advance(sizeof(uint));
    }
}
