using System;
using System.Buffers.Binary;
using Testbed.Foundation;

namespace Testbed.Models.Checking;

/// <summary>
/// A 128-bit hash of a state. On a collision the model checker would skip a state that it has not visited.
/// Among n states the chance of a collision is n * n / 2^129, or one in 10^22 for a hundred million states.
/// </summary>
internal readonly record struct Fingerprint(ulong High, ulong Low)
{
    private const ulong Odd = 0x9E37_79B9_7F4A_7C15;

    public static Fingerprint Of(ReadOnlySpan<byte> bytes)
    {
        var high = (ulong)bytes.Length;
        var low = Odd;
        while (bytes.Length >= sizeof(ulong))
        {
            Add(ref high, ref low, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[sizeof(ulong)..];
        }
        var rest = 0UL;
        foreach (var one in bytes)
        {
            rest = (rest << 8) | one;
        }
        Add(ref high, ref low, rest);
        return new Fingerprint(high, low);
    }

    private static void Add(ref ulong high, ref ulong low, ulong word)
    {
        high = StableHash.Finish(unchecked(high + word));
        low = StableHash.Finish(unchecked((low ^ word) * Odd));
    }
}
