using System;
using System.Buffers;
using System.IO.Compression;

namespace Testbed.Compression;

/// <summary>
/// The gzip codec (RFC 1952). A stream is one or more members and nothing else. A broker must reject
/// truncated streams and trailing bytes, so it reads with GZipDecoder, which tells where a member ends.
/// </summary>
internal static class GzipCodec
{
    private const int SystemAt = 9;    // in the header of a member
    private const byte SystemUnix = 3;
    private const int RoomBytesMin = 256;

    /// <summary>A gzip member with one empty fixed-Huffman block, and the OS field set to unknown.</summary>
    private static ReadOnlySpan<byte> EmptyMember =>
        [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 0xFF, 0x03, 0x00, 0, 0, 0, 0, 0, 0, 0, 0];

    public static DecompressStatus Decompress(ReadOnlySpan<byte> input, ByteBuffer output, int lengthMax)
    {
        using var decoder = new GZipDecoder();
        DecompressStatus? status = null;
        while (status is null)
        {
            status = Fill(decoder, ref input, output, lengthMax);
        }
        return status.Value;
    }

    /// <summary>
    /// Decompresses at least <paramref name="sizeBytes"/> more bytes, or to the end of the stream. Returns
    /// null if more remain.
    /// </summary>
    public static DecompressStatus? Step(
        GZipDecoder decoder, ref ReadOnlySpan<byte> input, ByteBuffer output, int sizeBytes)
    {
        var until = (long)output.Length + sizeBytes;
        DecompressStatus? status = null;
        while (status is null && output.Length < until)
        {
            status = Fill(decoder, ref input, output, Array.MaxLength / 2);
        }
        return status;
    }

    public static void Compress(int level, ReadOnlySpan<byte> input, ByteBuffer output)
    {
        if (input.IsEmpty)
        {
            output.Append(EmptyMember);    // GZipStream writes nothing for empty input
            return;
        }
        var start = output.Length;
        using (var gzip = new GZipStream(
            new ByteBufferStream(output), new ZLibCompressionOptions { CompressionLevel = level }))
        {
            gzip.Write(input);
        }
        // zlib names the system that it runs on, which would give a simulated run another hash.
        output.Patchable[start + SystemAt] = SystemUnix;
    }

    /// <summary>Decodes until the buffer is full or a member ends. Null means that more remains.</summary>
    private static DecompressStatus? Fill(
        GZipDecoder decoder, ref ReadOnlySpan<byte> input, ByteBuffer output, int lengthMax)
    {
        var leftBytes = lengthMax - output.Length;
        var free = output.Reserve(Math.Min(leftBytes, RoomBytesMin));

        // At the limit, one spare byte shows whether the stream has more, and the buffer need not grow.
        var room = leftBytes == 0 ? stackalloc byte[1] : free[..Math.Min(free.Length, leftBytes)];
        var status = decoder.Decompress(input, room, out var readBytes, out var writtenBytes);
        if (writtenBytes > leftBytes)
        {
            return DecompressStatus.TooLarge;
        }
        output.Advance(writtenBytes);
        input = input[readBytes..];
        if (status == OperationStatus.Done)
        {
            decoder.Reset();
            return input.IsEmpty ? DecompressStatus.Ok : null;
        }
        var isTruncated = writtenBytes < room.Length;
        return status == OperationStatus.InvalidData || isTruncated ? DecompressStatus.Corrupt : null;
    }
}
