using System;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Testbed.Compression;

/// <summary>
/// Reads a deflate stream, least significant bit first (RFC 1951 section 3.1.1). Reading past the end never
/// throws; it returns zero bits and sets <see cref="IsPastEnd"/>.
/// </summary>
internal ref struct BitReader(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private int _position;      // index of the next byte to load into Bits
    private int _bitCount;      // bits loaded but not consumed; negative past the end

    /// <summary>
    /// The bit buffer, with the next bit lowest. After <see cref="Refill"/> at least 56 bits are valid,
    /// unless the input ends. The higher bits are zero or equal to those that the next refill loads.
    /// </summary>
    public ulong Bits { get; private set; }

    public readonly bool IsPastEnd => _bitCount < 0;

    /// <summary>The unread bytes, excluding a partly read byte.</summary>
    public readonly ReadOnlySpan<byte> Rest => _bytes[(_position - (_bitCount >> 3))..];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Refill()
    {
        if (_bytes.Length - _position >= sizeof(ulong) && _bitCount >= 0)
        {
            Bits |= BinaryPrimitives.ReadUInt64LittleEndian(_bytes[_position..]) << _bitCount;
            _position += (63 - _bitCount) >> 3;
            _bitCount |= 56;
            return;
        }
        while (_bitCount is >= 0 and <= 56 && _position < _bytes.Length)
        {
            Bits |= (ulong)_bytes[_position++] << _bitCount;
            _bitCount += 8;
        }
    }

    /// <summary>Consumes <paramref name="count"/> bits, at most 56.</summary>
    public void Skip(int count)
    {
        Bits >>= count;
        _bitCount -= count;
    }

    /// <summary>Consumes and returns <paramref name="count"/> bits, at most 32.</summary>
    public uint Take(int count)
    {
        var taken = (uint)(Bits & ((1UL << count) - 1));
        Skip(count);
        return taken;
    }

    /// <summary>Skips to the next byte boundary, then consumes <paramref name="count"/> bytes.</summary>
    public ReadOnlySpan<byte> TakeBytes(int count)
    {
        var rest = IsPastEnd ? default : Rest;
        if (count > rest.Length)
        {
            _bitCount = -1;
            return default;
        }
        _position = _bytes.Length - rest.Length + count;
        _bitCount = 0;
        Bits = 0;
        return rest[..count];
    }
}
