using System;

namespace Testbed.Compression;

/// <summary>
/// Decodes a canonical Huffman code of deflate (RFC 1951 section 3.2.2), built from the code lengths of its
/// symbols. Codes of up to <see cref="FastBits"/> bits take one table lookup; longer codes are decoded bit by
/// bit.
/// </summary>
/// <remarks>
/// An entry of the fast table is symbol * 16 + length; length 0 means "longer, or no such code".
/// </remarks>
internal readonly ref struct HuffmanCode
{
    public const int NoSymbol = -1;
    public const int SymbolsMax = 288;
    public const int ScratchSize = FastSize + SymbolsMax + LengthMax + 1;

    private const int FastBits = 10;
    private const int FastSize = 1 << FastBits;
    private const int CodesPerRefill = 56 / FastBits;
    private const int LengthMax = 15;

    private readonly Span<ushort> _fast;       // FastSize entries, indexed by the next input bits
    private readonly Span<ushort> _symbols;    // in canonical order: by code length, then symbol
    private readonly Span<ushort> _counts;     // the number of codes of each length, 0 to LengthMax

    /// <summary>Stores the tables in <paramref name="scratch"/>, which need not be initialized.</summary>
    public HuffmanCode(Span<ushort> scratch)
    {
        _fast = scratch[..FastSize];
        _symbols = scratch.Slice(FastSize, SymbolsMax);
        _counts = scratch.Slice(FastSize + SymbolsMax, LengthMax + 1);
    }

    /// <summary>
    /// Builds the tables. Returns false if the code is over-subscribed or incomplete. With
    /// <paramref name="mayBeSingle"/>, also accepts a single one-bit code or no codes at all.
    /// </summary>
    public bool TryBuild(ReadOnlySpan<byte> lengths, bool mayBeSingle)
    {
        _fast.Clear();
        _counts.Clear();
        foreach (var length in lengths)
        {
            _counts[length]++;
        }
        _counts[0] = 0;
        if (!IsComplete() && !(mayBeSingle && IsSingleOrNone()))
        {
            return false;
        }
        Span<int> nextCode = stackalloc int[LengthMax + 1];
        Span<int> nextIndex = stackalloc int[LengthMax + 1];
        for (var length = 1; length < LengthMax; length++)
        {
            nextCode[length + 1] = (nextCode[length] + _counts[length]) << 1;
            nextIndex[length + 1] = nextIndex[length] + _counts[length];
        }
        for (var symbol = 0; symbol < lengths.Length; symbol++)
        {
            int length = lengths[symbol];
            if (length != 0)
            {
                _symbols[nextIndex[length]++] = (ushort)symbol;
                FillFast(nextCode[length]++, length, symbol);
            }
        }
        return true;
    }

    /// <summary>
    /// Decodes the symbol in the lowest bits of <paramref name="bits"/>, and outputs its code length. Returns
    /// <see cref="NoSymbol"/> for an invalid code.
    /// </summary>
    public int Decode(ulong bits, out int length)
    {
        int entry = _fast[(int)(bits & (FastSize - 1))];
        length = entry & 15;
        return length != 0 ? entry >> 4 : DecodeLong(bits, out length);
    }

    /// <summary>
    /// Decodes bytes up to the next match or long code, and returns their count. They are invalid if the
    /// input is past its end afterwards.
    /// </summary>
    public int DecodeLiterals(scoped ref BitReader input, scoped Span<byte> into)
    {
        var fast = _fast[..FastSize];
        var count = 0;
        while (into.Length - count >= CodesPerRefill && !input.IsPastEnd)
        {
            input.Refill();
            var (bits, used) = (input.Bits, 0);
            for (var i = 0; i < CodesPerRefill; i++)
            {
                int entry = fast[(int)(bits & (FastSize - 1))];
                if (entry is 0 or >= 256 * 16)
                {
                    input.Skip(used);
                    return count;
                }
                into[count++] = unchecked((byte)(entry >> 4));
                bits >>= entry & 15;
                used = unchecked(used + (entry & 15));
            }
            input.Skip(used);
        }
        return count;
    }

    private int DecodeLong(ulong bits, out int length)
    {
        int code = 0, first = 0, index = 0;
        for (length = 1; length <= LengthMax; length++)
        {
            code |= (int)(bits & 1);
            bits >>= 1;
            int count = _counts[length];
            if (code - first < count)
            {
                return _symbols[index + (code - first)];
            }
            index += count;
            first = (first + count) << 1;
            code <<= 1;
        }
        return NoSymbol;
    }

    private bool IsComplete()
    {
        var unassigned = 1;
        for (var length = 1; length <= LengthMax && unassigned >= 0; length++)
        {
            unassigned = (unassigned << 1) - _counts[length];
        }
        return unassigned == 0;
    }

    private bool IsSingleOrNone()
    {
        var codes = 0;
        foreach (int count in _counts)
        {
            codes += count;
        }
        return codes == 0 || (codes == 1 && _counts[1] == 1);
    }

    private void FillFast(int code, int length, int symbol)
    {
        if (length > FastBits)
        {
            return;
        }
        var entry = (ushort)((symbol << 4) | length);
        for (var bits = Reversed(code, length); bits < FastSize; bits += 1 << length)
        {
            _fast[bits] = entry;
        }
    }

    /// <summary>Reverses 16 bits by swapping ever larger neighbours, and drops the unused ones.</summary>
    private static int Reversed(int code, int length)
    {
        code = ((code & 0x5555) << 1) | ((code >> 1) & 0x5555);
        code = ((code & 0x3333) << 2) | ((code >> 2) & 0x3333);
        code = ((code & 0x0F0F) << 4) | ((code >> 4) & 0x0F0F);
        return (((code & 0xFF) << 8) | (code >> 8)) >> (16 - length);
    }
}
