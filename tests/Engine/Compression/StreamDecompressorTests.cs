using System;
using System.Collections.Generic;
using Testbed.Compression;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Engine.Compression;

/// <summary>Unpacking piece by piece gives the same as unpacking at once.</summary>
public sealed class StreamDecompressorTests
{
    private const int Seed = 4_711;

    [Theory]
    [MemberData(nameof(AllCodecs.Packing), MemberType = typeof(AllCodecs))]
    public void Pieces_make_the_whole_while_what_was_read_is_dropped(CompressionCodec codec)
    {
        foreach (var size in new[] { 0, 1, 32 * 1024, 300_000, 2_000_000 })
        {
            foreach (var nature in Payloads.Natures)
            {
                var input = Payloads.Of(nature, size);
                var (status, bytes) = Unpack(codec, Packing.Pack(codec, input));
                Assert.Equal(DecompressStatus.Ok, status);
                Assert.True(input.AsSpan().SequenceEqual(bytes), $"{codec}, {size} bytes of {nature}");
            }
        }
    }

    [Theory]
    [MemberData(nameof(AllCodecs.Packing), MemberType = typeof(AllCodecs))]
    [Trait("Set", "Slow")]
    public void Damage_is_found_in_pieces_as_it_is_at_once(CompressionCodec codec)
    {
        var random = new Random(Seed);
        var streams = new List<byte[]>();
        foreach (var nature in Payloads.Natures)
        {
            var first = Packing.Pack(codec, Payloads.Of(nature, 100_000));
            streams.Add(first);
            streams.Add([.. first, .. Packing.Pack(codec, Payloads.Of(nature, 10))]);
        }
        for (var round = 0; round < 2_000; round++)
        {
            var damaged = Mutations.Of(streams[random.Next(streams.Count)], random);
            var (expected, whole) = Packing.Unpack(codec, damaged, maxBytes: 64 * 1024 * 1024);
            var (status, pieces) = Unpack(codec, damaged);
            if (expected == DecompressStatus.TooLarge)
            {
                expected = DecompressStatus.Corrupt;    // the size was only claimed
            }
            Assert.True(expected == status, $"seed {Seed} round {round}: {expected}, in pieces {status}");
            Assert.True(status != DecompressStatus.Ok || whole.AsSpan().SequenceEqual(pieces));
        }
    }

    private static (DecompressStatus Status, byte[] Bytes) Unpack(CompressionCodec codec, byte[] packed)
    {
        var pool = new BufferPool(retainedBytesMax: 0, poison: true);
        var output = new ByteBuffer(pool);
        var unpacked = new List<byte>();
        DecompressStatus? status = null;
        var stream = new StreamDecompressor(codec, packed, output);
        while (status is null)
        {
            status = stream.Step();
            unpacked.AddRange(output.Written);
            output.DropFirst(output.Length);
        }
        stream.Dispose();
        output.Release();
        Assert.Equal(0, pool.OutstandingCount);
        return (status.Value, [.. unpacked]);
    }
}
