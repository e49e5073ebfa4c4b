using System;

namespace Testbed.Compression;

/// <summary>Expands the references to earlier output that snappy uses.</summary>
internal static class Matches
{
    /// <summary>A match that is longer than its distance repeats its own beginning.</summary>
    public static void Copy(Span<byte> output, int at, int distance, int length)
    {
        if (distance == 1)
        {
            output.Slice(at, length).Fill(output[at - 1]);
            return;
        }
        var (from, end) = (at - distance, at + length);
        while (at < end)
        {
            var count = Math.Min(at - from, end - at);    // doubles in each round
            output.Slice(from, count).CopyTo(output[at..]);
            at += count;
        }
    }
}
