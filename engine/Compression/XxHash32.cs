using System;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Testbed.Compression;

/// <summary>Computes the checksum of lz4 frames incrementally: XXH32 with seed 0.</summary>
internal struct XxHash32()
{
    private const uint Prime1 = 0x9E3779B1;
    private const uint Prime2 = 0x85EBCA77;
    private const uint Prime3 = 0xC2B2AE3D;
    private const uint Prime4 = 0x27D4EB2F;
    private const uint Prime5 = 0x165667B1;

    private uint _first = unchecked(Prime1 + Prime2);
    private uint _second = Prime2;
    private uint _third;
    private uint _fourth = unchecked(0 - Prime1);
    private long _length;     // total bytes added
    private Stripe _rest;     // the last _length % 16 bytes

    public static uint Of(ReadOnlySpan<byte> bytes)
    {
        var hash = new XxHash32();
        hash.Add(bytes);
        return hash.Value();
    }

    public void Add(ReadOnlySpan<byte> bytes)
    {
        Span<byte> rest = _rest;
        var held = (int)(_length % rest.Length);
        _length += bytes.Length;
        if (held > 0)
        {
            var count = Math.Min(rest.Length - held, bytes.Length);
            bytes[..count].CopyTo(rest[held..]);
            bytes = bytes[count..];
            if (held + count < rest.Length)
            {
                return;
            }
            AddStripe(rest);
        }
        while (bytes.Length >= rest.Length)
        {
            AddStripe(bytes);
            bytes = bytes[rest.Length..];
        }
        bytes.CopyTo(rest);
    }

    public uint Value()
    {
        ReadOnlySpan<byte> stripe = _rest;
        var rest = stripe[..(int)(_length % stripe.Length)];
        unchecked
        {
            var hash = (uint)_length + (_length < stripe.Length
                ? Prime5
                : BitOperations.RotateLeft(_first, 1) + BitOperations.RotateLeft(_second, 7)
                    + BitOperations.RotateLeft(_third, 12) + BitOperations.RotateLeft(_fourth, 18));
            for (; rest.Length >= sizeof(uint); rest = rest[sizeof(uint)..])
            {
                var word = BinaryPrimitives.ReadUInt32LittleEndian(rest);
                hash = BitOperations.RotateLeft(hash + word * Prime3, 17) * Prime4;
            }
            foreach (var value in rest)
            {
                hash = BitOperations.RotateLeft(hash + value * Prime5, 11) * Prime1;
            }
            hash = (hash ^ (hash >> 15)) * Prime2;
            hash = (hash ^ (hash >> 13)) * Prime3;
            return hash ^ (hash >> 16);
        }
    }

    private void AddStripe(ReadOnlySpan<byte> stripe)
    {
        _first = Round(_first, stripe);
        _second = Round(_second, stripe[4..]);
        _third = Round(_third, stripe[8..]);
        _fourth = Round(_fourth, stripe[12..]);
    }

    private static uint Round(uint lane, ReadOnlySpan<byte> bytes)
    {
        var word = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        return unchecked(BitOperations.RotateLeft(lane + word * Prime2, 13) * Prime1);
    }

    [InlineArray(16)]
    private struct Stripe
    {
        private byte _first;
    }
}
