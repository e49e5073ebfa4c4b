using System;
using System.Buffers.Binary;
using Snappier;

namespace Testbed.Compression;

/// <summary>
/// The snappy codec. Writes 32 KiB blocks in the framing of xerial's snappy-java, like Kafka's clients. Also
/// reads a single raw block, which some clients write instead.
/// </summary>
/// <remarks>
/// <code>
/// stream: 82 'S' 'N' 'A' 'P' 'P' 'Y' 00, version (int32) 1, oldest reader's version (int32) 1,
///         { size of block (int32), raw snappy block }; numbers are big-endian
/// </code>
/// Another stream may start in place of a block size. Its magic is negative as an int32, unlike any size.
/// </remarks>
internal static class SnappyCodec
{
    private const int BlockBytes = 32 * 1024;
    private const int HeaderBytes = 16;
    private const int Version = 1;

    private static ReadOnlySpan<byte> Magic => [0x82, 0x53, 0x4E, 0x41, 0x50, 0x50, 0x59, 0x00];

    public static DecompressStatus Decompress(ReadOnlySpan<byte> input, ByteBuffer output, int lengthMax)
    {
        if (!IsFramed(input))
        {
            return SnappyBlock.Decompress(input, output, lengthMax);
        }
        while (true)
        {
            if (Step(ref input, output, lengthMax) is { } status)
            {
                return status;
            }
        }
    }

    /// <summary>True for xerial framing, false for a single raw block.</summary>
    public static bool IsFramed(ReadOnlySpan<byte> input) => input.StartsWith(Magic);

    /// <summary>Decompresses the next block of a framed stream. Returns null if more blocks remain.</summary>
    public static DecompressStatus? Step(ref ReadOnlySpan<byte> input, ByteBuffer output, int lengthMax)
    {
        while (TrySkipHeader(ref input))
        {
        }
        if (input.IsEmpty)
        {
            return DecompressStatus.Ok;
        }
        if (!TryTakeBlock(ref input, out var block))
        {
            return DecompressStatus.Corrupt;
        }
        var status = SnappyBlock.Decompress(block, output, lengthMax);
        return status == DecompressStatus.Ok && !input.IsEmpty ? null : status;
    }

    public static void Compress(ReadOnlySpan<byte> input, ByteBuffer output)
    {
        output.Append(Magic);
        AppendInt32(output, Version);
        AppendInt32(output, Version);
        while (!input.IsEmpty)
        {
            var size = Math.Min(input.Length, BlockBytes);
            var room = output.Reserve(sizeof(int) + Snappy.GetMaxCompressedLength(size));
            var packed = Snappy.Compress(input[..size], room[sizeof(int)..]);
            AppendInt32(output, packed);
            output.Advance(packed);
            input = input[size..];
        }
    }

    private static bool TrySkipHeader(ref ReadOnlySpan<byte> input)
    {
        if (input.Length < HeaderBytes || !input.StartsWith(Magic)
            || BinaryPrimitives.ReadInt32BigEndian(input[Magic.Length..]) < Version)
        {
            return false;
        }
        input = input[HeaderBytes..];
        return true;
    }

    private static bool TryTakeBlock(ref ReadOnlySpan<byte> input, out ReadOnlySpan<byte> block)
    {
        block = default;
        if (input.Length < sizeof(int))
        {
            return false;
        }
        var size = BinaryPrimitives.ReadInt32BigEndian(input);
        input = input[sizeof(int)..];
        if (size <= 0 || size > input.Length)
        {
            return false;
        }
        block = input[..size];
        input = input[size..];
        return true;
    }

    private static void AppendInt32(ByteBuffer output, int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(output.Reserve(sizeof(int)), value);
        output.Advance(sizeof(int));
    }
}
