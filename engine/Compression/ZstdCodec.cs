using System;
using System.Buffers.Binary;
using Testbed.Foundation;
using ZstdSharp.Unsafe;

namespace Testbed.Compression;

/// <summary>
/// The zstd codec (RFC 8878). <see cref="Decompress"/> writes each frame directly into the output, so that
/// the decoder needs no separate window buffer.
/// </summary>
/// <remarks>
/// <code>
/// frame:      magic FD2FB528, descriptor(1), [window(1)], ..., blocks, [checksum(4)]
/// descriptor: content size flag(2) single segment(1) unused(1) reserved(1) checksum(1) dictionary flag(2)
/// window:     exponent(5) mantissa(3): 2^(10 + exponent) * (8 + mantissa) / 8; absent in a single segment
/// </code>
/// Numbers are little-endian.
/// </remarks>
internal static unsafe class ZstdCodec
{
    private const uint Magic = 0xFD2FB528;
    private const uint SkippableMagic = 0x184D2A50;    // the first of 16 consecutive values
    private const int HeaderBytesMin = 6;
    private const int SingleSegmentBit = 0x20;

    // The default limit of streaming decoders, and thus of Java consumers (ZSTD_WINDOWLOG_LIMIT_DEFAULT).
    private const long WindowBytesMax = 1L << 27;

    // Special return values of ZSTD_getFrameContentSize.
    private const ulong ContentSizeUnknown = ulong.MaxValue;
    private const ulong ContentSizeError = ulong.MaxValue - 1;

    private const int FirstGuessBytesMin = 16 * 1024;
    private const int FirstGuessFactor = 8;
    private const int NextGuessFactor = 4;

    public static DecompressStatus Decompress(ReadOnlySpan<byte> input, ByteBuffer output, int lengthMax)
    {
        DecompressStatus status;
        do
        {
            status = TryTakeFrame(ref input, out var frame)
                ? DecompressFrame(frame, output, lengthMax)
                : DecompressStatus.Corrupt;
        }
        while (status == DecompressStatus.Ok && !input.IsEmpty);
        return status;
    }

    public static void Compress(int level, ReadOnlySpan<byte> input, ByteBuffer output)
    {
        var bound = (int)Methods.ZSTD_compressBound((nuint)input.Length);
        var room = output.Reserve(bound);
        fixed (byte* source = input)
        fixed (byte* target = room)
        {
            var size = Methods.ZSTD_compress(target, (nuint)bound, source, (nuint)input.Length, level);
            Invariant.Assert(!Methods.ZSTD_isError(size));
            output.Advance((int)size);
        }
    }

    /// <summary>
    /// Decompresses about <paramref name="sizeBytes"/> more bytes of a frame. Returns null if more remain.
    /// </summary>
    public static DecompressStatus? Step(
        ZSTD_DCtx_s* context, ref ReadOnlySpan<byte> frame, ByteBuffer output, int sizeBytes)
    {
        var room = output.Reserve(sizeBytes);
        fixed (byte* source = frame)
        fixed (byte* target = room)
        {
            var given = new ZSTD_outBuffer_s { dst = target, size = (nuint)room.Length };
            var taken = new ZSTD_inBuffer_s { src = source, size = (nuint)frame.Length };
            var hint = Methods.ZSTD_decompressStream(context, &given, &taken);
            if (Methods.ZSTD_isError(hint))
            {
                return DecompressStatus.Corrupt;
            }
            output.Advance((int)given.pos);
            frame = frame[(int)taken.pos..];
            if (hint == 0)
            {
                return frame.IsEmpty ? DecompressStatus.Ok : DecompressStatus.Corrupt;
            }
            // If the input is used up and the decoder has no pending output, the frame is truncated.
            return frame.IsEmpty && given.pos < given.size ? DecompressStatus.Corrupt : null;
        }
    }

    /// <summary>Consumes the next frame of the input. Returns false if no valid frame starts there.</summary>
    public static bool TryTakeFrame(
        scoped ref ReadOnlySpan<byte> input, out ReadOnlySpan<byte> frame)
    {
        frame = default;
        if (input.Length < HeaderBytesMin || !IsSupportedFrame(input))
        {
            return false;
        }
        nuint size;
        fixed (byte* source = input)
        {
            size = Methods.ZSTD_findFrameCompressedSize(source, (nuint)input.Length);
        }
        if (Methods.ZSTD_isError(size))
        {
            return false;
        }
        frame = input[..(int)size];
        input = input[(int)size..];
        return true;
    }

    /// <summary>False for legacy zstd frames, and for windows larger than Java consumers accept.</summary>
    private static bool IsSupportedFrame(ReadOnlySpan<byte> input)
    {
        var magic = BinaryPrimitives.ReadUInt32LittleEndian(input);
        if (magic != Magic)
        {
            return (magic & ~15u) == SkippableMagic;
        }
        if ((input[4] & SingleSegmentBit) != 0)
        {
            return true;    // the window size is the content size, which is limited separately
        }
        var window = (1L << (10 + (input[5] >> 3))) * (8 + (input[5] & 7)) / 8;
        return window <= WindowBytesMax;
    }

    private static DecompressStatus DecompressFrame(
        ReadOnlySpan<byte> frame, ByteBuffer output, int lengthMax)
    {
        var allowed = lengthMax - output.Length;
        fixed (byte* source = frame)
        {
            var size = Methods.ZSTD_getFrameContentSize(source, (nuint)frame.Length);
            if (size == ContentSizeError)
            {
                return DecompressStatus.Corrupt;
            }
            if (size != ContentSizeUnknown)
            {
                return size > (ulong)allowed
                    ? DecompressStatus.TooLarge
                    : Unpack(frame, output, (int)size, (int)size);
            }
        }
        var guess = Math.Max(FirstGuessBytesMin, (long)FirstGuessFactor * frame.Length);
        return Unpack(frame, output, (int)Math.Min(guess, allowed), allowed);
    }

    /// <summary>
    /// Decompresses into a buffer of <paramref name="guess"/> bytes, and retries with larger buffers until
    /// the output fits or reaches the limit.
    /// </summary>
    private static DecompressStatus Unpack(
        ReadOnlySpan<byte> frame, ByteBuffer output, int guess, int allowed)
    {
        while (true)
        {
            var room = output.Reserve(guess);
            var capacity = Math.Min(room.Length, allowed);
            nuint size;
            fixed (byte* source = frame)
            fixed (byte* target = room)
            {
                size = Methods.ZSTD_decompress(target, (nuint)capacity, source, (nuint)frame.Length);
            }
            if (!Methods.ZSTD_isError(size))
            {
                output.Advance((int)size);
                return DecompressStatus.Ok;
            }
            if (Methods.ZSTD_getErrorCode(size) != ZSTD_ErrorCode.ZSTD_error_dstSize_tooSmall)
            {
                return DecompressStatus.Corrupt;
            }
            if (capacity == allowed)
            {
                return DecompressStatus.TooLarge;
            }
            guess = (int)Math.Min((long)capacity * NextGuessFactor, allowed);
        }
    }
}
