using System;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Testbed.Foundation;

/// <summary>
/// A stream of pseudo-random integers: xoshiro256** (Blackman and Vigna 2018) seeded by splitmix64. Each
/// purpose has its own named stream, so that removing a fault from a simulated run leaves the other random
/// values unchanged. Not cryptographically secure.
/// </summary>
public sealed class Prng
{
    private const int FirstLetterShift = 58;    // the top six bits are the first base64 character
    private const ulong Dash = 62;

    private ulong _a;
    private ulong _b;
    private ulong _c;
    private ulong _d;

    public Prng(ulong seed) => Restart(seed);

    /// <summary>Resets the generator to the state of a new instance with this seed.</summary>
    public void Restart(ulong seed)
    {
        var state = seed;
        _a = SplitMix(ref state);
        _b = SplitMix(ref state);
        _c = SplitMix(ref state);
        _d = SplitMix(ref state);
    }

    /// <summary>Derives a stream from a seed, a node id and the name of its purpose.</summary>
    public static Prng ForUse(ulong seed, NodeId node, string use) =>
        new(StableHash.Finish(
            StableHash.Add(
                StableHash.Add(StableHash.Add(StableHash.Seed, unchecked((long)seed)), node.Value),
                use)));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong Next()
    {
        unchecked
        {
            var result = BitOperations.RotateLeft(_b * 5, 7) * 9;
            var t = _b << 17;
            _c ^= _a;
            _d ^= _b;
            _b ^= _c;
            _a ^= _d;
            _c ^= t;
            _d = BitOperations.RotateLeft(_d, 45);
            return result;
        }
    }

    /// <summary>A number from 0 up to, not including, <paramref name="end"/> (which is at least 1).</summary>
    public long Below(long end)
    {
        Invariant.Assert(end >= 1);
        return (long)Math.BigMul(Next(), (ulong)end, out _);
    }

    public int Below(int end) => (int)Below((long)end);

    /// <summary>A number from <paramref name="first"/> to <paramref name="last"/>, both included.</summary>
    public long Between(long first, long last)
    {
        Invariant.Assert(first <= last);
        return first + Below(last - first + 1);
    }

    /// <summary>Returns true with probability <paramref name="times"/> / <paramref name="outOf"/>.</summary>
    public bool Chance(int times, int outOf) => Below(outOf) < times;

    /// <summary>
    /// Returns a random version 4 UUID (RFC 9562), never one of the first hundred ids that Kafka reserves.
    /// Its text never starts with a dash, because Kafka's tools would parse it as a flag.
    /// </summary>
    public Uuid NextUuid()
    {
        var high = (Next() & 0xFFFF_FFFF_FFFF_0FFF) | 0x4000;
        high = high >> FirstLetterShift == Dash ? high & (ulong.MaxValue >> 1) : high;
        var low = (Next() & 0x3FFF_FFFF_FFFF_FFFF) | 0x8000_0000_0000_0000;
        return new Uuid(high, low);
    }

    public void Fill(Span<byte> bytes)
    {
        while (bytes.Length >= sizeof(ulong))
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, Next());
            bytes = bytes[sizeof(ulong)..];
        }
        if (bytes.Length > 0)
        {
            Span<byte> last = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64LittleEndian(last, Next());
            last[..bytes.Length].CopyTo(bytes);
        }
    }

    private static ulong SplitMix(ref ulong state)
    {
        state = unchecked(state + 0x9E3779B97F4A7C15);
        return StableHash.Finish(state);
    }
}
