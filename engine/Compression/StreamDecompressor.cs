using System;
using System.IO.Compression;
using Testbed.Foundation;
using ZstdSharp.Unsafe;

namespace Testbed.Compression;

/// <summary>
/// Decompresses a stream incrementally, for contents too large to keep in memory. Accepts the same streams as
/// <see cref="Codecs.Decompress"/>. Must be disposed, because two decoders hold unmanaged memory.
/// </summary>
/// <remarks>
/// The caller may drop bytes from the output between steps. Other memory use depends on the codec's largest
/// block. It is up to 128 MiB for a zstd window, and 22 times the input for a raw snappy block.
/// </remarks>
internal unsafe ref struct StreamDecompressor
{
    private const int PieceBytes = 256 * 1024;

    private readonly CompressionCodec _codec;
    private readonly ByteBuffer _output;
    private readonly bool _isFramed;       // snappy: the input has xerial framing
    private readonly ZSTD_DCtx_s* _context;    // null unless the codec is zstd
    private readonly GZipDecoder? _gzip;       // null unless the codec is gzip
    private ReadOnlySpan<byte> _input;     // zstd: the frames after the current one
    private ReadOnlySpan<byte> _frame;     // zstd: the rest of the current frame
    private bool _isInFrame;               // zstd: inside a frame; lz4: the header was valid
    private Lz4Frame _lz4;

    /// <summary>The codec must not be None.</summary>
    public StreamDecompressor(CompressionCodec codec, ReadOnlySpan<byte> input, ByteBuffer output)
    {
        Invariant.Assert(codec != CompressionCodec.None);
        _codec = codec;
        _input = input;
        _output = output;
        _isFramed = codec == CompressionCodec.Snappy && SnappyCodec.IsFramed(input);
        _gzip = codec == CompressionCodec.Gzip ? new GZipDecoder() : null;
        _context = codec == CompressionCodec.Zstd ? Methods.ZSTD_createDCtx() : null;
        _isInFrame = codec == CompressionCodec.Lz4 && Lz4Frame.TryBegin(ref _input, out _lz4);
    }

    /// <summary>The most bytes in the output at once, which limits the size of a block.</summary>
    internal int LengthMax { get; init; } = Limits.StreamedMaxBytes;

    /// <summary>
    /// Appends the next chunk to the output. Returns null if more remains, and Ok at the end.
    /// </summary>
    public DecompressStatus? Step() => _codec switch
    {
        CompressionCodec.Gzip => GzipCodec.Step(_gzip!, ref _input, _output, PieceBytes),
        CompressionCodec.Snappy when _isFramed => SnappyCodec.Step(ref _input, _output, LengthMax),
        CompressionCodec.Snappy => SnappyBlock.Decompress(_input, _output, LengthMax),
        CompressionCodec.Lz4 when !_isInFrame => DecompressStatus.Corrupt,
        CompressionCodec.Lz4 => _lz4.Step(ref _input, _output, LengthMax),
        CompressionCodec.Zstd => StepZstd(),
        _ => throw new InvariantException($"codec {(int)_codec} does not exist"),
    };

    public readonly void Dispose()
    {
        _gzip?.Dispose();
        if (_context != null)
        {
            _ = Methods.ZSTD_freeDCtx(_context);
        }
    }

    private DecompressStatus? StepZstd()
    {
        if (!_isInFrame && !ZstdCodec.TryTakeFrame(ref _input, out _frame))
        {
            return DecompressStatus.Corrupt;
        }
        var status = ZstdCodec.Step(_context, ref _frame, _output, PieceBytes);
        _isInFrame = status is null;
        return status == DecompressStatus.Ok && !_input.IsEmpty ? null : status;
    }
}
