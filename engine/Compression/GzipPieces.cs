using System;
using System.IO.Hashing;

namespace Testbed.Compression;

/// <summary>Decompresses a gzip stream incrementally for <see cref="StreamDecompressor"/>.</summary>
internal ref struct GzipPieces(ReadOnlySpan<byte> input, ByteBuffer output, int pieceBytes)
{
    private readonly Span<ushort> _scratch = new ushort[Inflater.ScratchSize];
    private readonly Crc32 _crc = new();    // of the member's output so far
    private ReadOnlySpan<byte> _input = input;    // starts at the current gzip member
    private Inflater _inflater;
    private bool _isInMember;
    private long _sizeBytes;     // size of the member's output so far

    public DecompressStatus? Step()
    {
        if (!_isInMember)
        {
            if (!GzipCodec.TryMeasureHeader(_input, out var headerBytes))
            {
                return DecompressStatus.Corrupt;
            }
            _inflater = new Inflater(_input[headerBytes..], output, Array.MaxLength / 2, _scratch);
            (_isInMember, _sizeBytes) = (true, 0);
            _crc.Reset();
        }
        var from = output.Length;
        var status = _inflater.Step(pieceBytes);
        var piece = output.Written[from..];
        _crc.Append(piece);
        _sizeBytes += piece.Length;
        return status == DecompressStatus.Ok ? EndMember() : status;
    }

    public void OnDropped(int count) => _inflater.OnDropped(count);

    private DecompressStatus? EndMember()
    {
        _input = _inflater.Rest;
        _isInMember = false;
        if (!GzipCodec.TrySkipTrailer(ref _input, _crc.GetCurrentHashAsUInt32(), _sizeBytes))
        {
            return DecompressStatus.Corrupt;
        }
        return _input.IsEmpty ? DecompressStatus.Ok : null;
    }
}
