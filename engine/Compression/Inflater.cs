using System;
using System.Collections.Immutable;

namespace Testbed.Compression;

/// <summary>
/// Decompresses one deflate stream (RFC 1951) and reports where it ends. A broker must reject truncated
/// streams and trailing bytes, and .NET's DeflateStream detects neither.
/// </summary>
/// <remarks>
/// <code>
/// block:  last(1) kind(2)   kind 0: pad to a byte boundary, length(16), ~length(16), bytes
///                           kind 1: symbols in the fixed code
///                           kind 2: hlit(5) hdist(5) hclen(4), the codes, symbols in these codes
/// symbol: 0-255 a byte, 256 end of block, 257-285 a length of 3-258, followed by a distance of 1-32768
/// </code>
/// </remarks>
internal ref struct Inflater
{
    public const int ScratchSize = 2 * HuffmanCode.ScratchSize;

    private const int EndOfBlock = 256;
    private const int MatchMax = 258;
    private const int LiteralCount = 286;
    private const int DistanceCount = 30;

    // Small batches use the fixed code, and building its tables would cost more than decoding them.
    private static readonly ImmutableArray<ushort> FixedTables = BuildFixedTables();

    private readonly Span<ushort> _tables;
    private BitReader _input;
    private readonly ByteBuffer _output;

    // The Huffman code for literals and match lengths. While a block header is being read, this field holds
    // the Huffman code in which the header's code lengths are encoded (RFC 1951 section 3.2.7).
    private readonly HuffmanCode _literals;
    private readonly HuffmanCode _distances;
    private readonly int _lengthMax;            // maximum length of the output
    private int _start;                         // matches must not refer to output before this index
    private bool _isInSymbols;                  // the last step stopped inside a block
    private bool _isLast;                       // the current block is the final one

    /// <summary>
    /// Stores the Huffman tables in <paramref name="scratch"/>, which need not be initialized.
    /// </summary>
    public Inflater(ReadOnlySpan<byte> input, ByteBuffer output, int lengthMax, Span<ushort> scratch)
    {
        _input = new BitReader(input);
        _output = output;
        _tables = scratch;
        _literals = new HuffmanCode(scratch[..HuffmanCode.ScratchSize]);
        _distances = new HuffmanCode(scratch.Slice(HuffmanCode.ScratchSize, HuffmanCode.ScratchSize));
        _start = output.Length;
        _lengthMax = lengthMax;
    }

    /// <summary>The input that follows the stream; valid after <see cref="Run"/> has returned Ok.</summary>
    public readonly ReadOnlySpan<byte> Rest => _input.Rest;

    public DecompressStatus Run()
    {
        while (true)
        {
            if (Step(int.MaxValue) is { } status)
            {
                return status;
            }
        }
    }

    /// <summary>
    /// Decompresses at least <paramref name="sizeBytes"/> more bytes, or to the end of the stream. Returns
    /// null if more remain. Between steps the caller may drop the start of the output (see
    /// <see cref="OnDropped"/>).
    /// </summary>
    public DecompressStatus? Step(int sizeBytes)
    {
        var until = (long)_output.Length + sizeBytes;
        do
        {
            var status = _isInSymbols ? Symbols(until) : NextBlock(until);
            if (status != DecompressStatus.Ok || _isLast)
            {
                return status;
            }
        }
        while (_output.Length < until);
        return null;
    }

    /// <summary>
    /// Called after the first <paramref name="count"/> bytes of the output were dropped. The last 32 KiB must
    /// be kept, because later matches may refer to them.
    /// </summary>
    public void OnDropped(int count) => _start = Math.Max(0, _start - count);

    private DecompressStatus? NextBlock(long until)
    {
        _input.Refill();
        _isLast = _input.Take(1) != 0;
        return _input.Take(2) switch
        {
            0 => Stored(),
            1 => FixedSymbols(until),
            2 => TryReadCodes() ? Symbols(until) : DecompressStatus.Corrupt,
            _ => DecompressStatus.Corrupt,
        };
    }

    private DecompressStatus Stored()
    {
        var sizes = _input.TakeBytes(4);
        if (_input.IsPastEnd || (sizes[0] ^ sizes[2]) != 0xFF || (sizes[1] ^ sizes[3]) != 0xFF)
        {
            return DecompressStatus.Corrupt;
        }
        var bytes = _input.TakeBytes(sizes[0] | (sizes[1] << 8));
        if (_input.IsPastEnd)
        {
            return DecompressStatus.Corrupt;
        }
        if (bytes.Length > _lengthMax - _output.Length)
        {
            return DecompressStatus.TooLarge;
        }
        _output.Append(bytes);
        return DecompressStatus.Ok;
    }

    /// <summary>
    /// Decodes a block's symbols. Returns null if it stops early because the output length has reached
    /// <paramref name="until"/>.
    /// </summary>
    private DecompressStatus? Symbols(long until)
    {
        _isInSymbols = false;
        while (true)
        {
            var window = _output.WithRoom(Math.Min(MatchMax, _lengthMax - _output.Length));
            var from = _output.Length;
            var status = SymbolsInto(window[..Math.Min(window.Length, _lengthMax)], out var length);
            _output.Advance(length - from);
            if (status is { } ended)
            {
                return ended;
            }
            if (_output.Length >= until)
            {
                _isInSymbols = true;
                return null;
            }
        }
    }

    /// <summary>
    /// Decodes to the end of the block. Returns null early if the next match might not fit in the window.
    /// </summary>
    private DecompressStatus? SymbolsInto(scoped Span<byte> window, out int length)
    {
        length = _output.Length;
        var literalsEnd = window.Length - MatchMax;    // leaves room for the symbol that follows
        while (true)
        {
            length += _literals.DecodeLiterals(ref _input, window[length..Math.Max(length, literalsEnd)]);
            _input.Refill();
            var symbol = _literals.Decode(_input.Bits, out var codeLength);
            _input.Skip(codeLength);
            if (symbol == HuffmanCode.NoSymbol || _input.IsPastEnd)
            {
                return DecompressStatus.Corrupt;
            }
            if (symbol == EndOfBlock)
            {
                return DecompressStatus.Ok;
            }
            if (symbol < EndOfBlock && length < window.Length)
            {
                window[length++] = (byte)symbol;
            }
            else if (symbol < EndOfBlock)
            {
                return DecompressStatus.TooLarge;
            }
            else if (!TryMatch(symbol, length - _start, out var matchLength, out var distance))
            {
                return DecompressStatus.Corrupt;
            }
            else if (matchLength > window.Length - length)
            {
                return DecompressStatus.TooLarge;
            }
            else
            {
                Matches.Copy(window, length, distance, matchLength);
                length += matchLength;
            }
            if (window.Length - length < MatchMax && window.Length < _lengthMax)
            {
                return null;
            }
        }
    }

    private bool TryMatch(int symbol, int historyBytes, out int length, out int distance)
    {
        length = distance = 0;
        if (symbol >= LiteralCount)
        {
            return false;
        }
        length = DeflateTables.LengthBase[symbol - 257]
            + (int)_input.Take(DeflateTables.LengthExtraBits[symbol - 257]);
        var distanceSymbol = _distances.Decode(_input.Bits, out var codeLength);
        _input.Skip(codeLength);
        if (distanceSymbol is HuffmanCode.NoSymbol or >= DistanceCount)
        {
            return false;
        }
        distance = DeflateTables.DistanceBase[distanceSymbol]
            + (int)_input.Take(DeflateTables.DistanceExtraBits[distanceSymbol]);
        return !_input.IsPastEnd && distance <= historyBytes;
    }

    private static ImmutableArray<ushort> BuildFixedTables()
    {
        Span<byte> lengths = stackalloc byte[HuffmanCode.SymbolsMax];
        lengths[..144].Fill(8);
        lengths[144..256].Fill(9);
        lengths[256..280].Fill(7);
        lengths[280..].Fill(8);
        Span<byte> distanceLengths = stackalloc byte[32];
        distanceLengths.Fill(5);
        Span<ushort> tables = new ushort[ScratchSize];
        new HuffmanCode(tables).TryBuild(lengths, mayBeSingle: false);
        new HuffmanCode(tables[HuffmanCode.ScratchSize..]).TryBuild(distanceLengths, mayBeSingle: false);
        return [.. tables];
    }

    private DecompressStatus? FixedSymbols(long until)
    {
        FixedTables.AsSpan().CopyTo(_tables);
        return Symbols(until);
    }

    private bool TryReadCodes()
    {
        var literalCount = (int)_input.Take(5) + 257;
        var distanceCount = (int)_input.Take(5) + 1;
        if (literalCount > LiteralCount || distanceCount > DistanceCount)
        {
            return false;
        }
        Span<byte> lengths = stackalloc byte[LiteralCount + DistanceCount];
        lengths = lengths[..(literalCount + distanceCount)];
        return TryReadLengths(lengths)
            && lengths[EndOfBlock] != 0
            && _literals.TryBuild(lengths[..literalCount], mayBeSingle: true)
            && _distances.TryBuild(lengths[literalCount..], mayBeSingle: true);
    }

    private bool TryReadLengths(scoped Span<byte> lengths)
    {
        Span<byte> codeLengths = stackalloc byte[19];
        codeLengths.Clear();
        var codeLengthCount = (int)_input.Take(4) + 4;
        for (var i = 0; i < codeLengthCount; i++)
        {
            _input.Refill();
            codeLengths[DeflateTables.CodeLengthOrder[i]] = (byte)_input.Take(3);
        }
        if (!_literals.TryBuild(codeLengths, mayBeSingle: false))
        {
            return false;
        }
        var at = 0;
        while (at < lengths.Length)
        {
            _input.Refill();
            var symbol = _literals.Decode(_input.Bits, out var codeLength);
            _input.Skip(codeLength);
            if (symbol == HuffmanCode.NoSymbol || !TryFill(symbol, lengths, ref at))
            {
                return false;
            }
        }
        return !_input.IsPastEnd;
    }

    private bool TryFill(int symbol, scoped Span<byte> lengths, ref int at)
    {
        var count = symbol switch
        {
            16 => 3 + (int)_input.Take(2),
            17 => 3 + (int)_input.Take(3),
            18 => 11 + (int)_input.Take(7),
            _ => 1,
        };
        if (_input.IsPastEnd || count > lengths.Length - at || (symbol == 16 && at == 0))
        {
            return false;
        }
        var value = symbol switch
        {
            16 => lengths[at - 1],
            17 or 18 => (byte)0,
            _ => (byte)symbol,
        };
        lengths.Slice(at, count).Fill(value);
        at += count;
        return true;
    }
}
