using System;

namespace Testbed.Wire.Records;

/// <summary>
/// The encoded headers of a parsed record, in order. The record reader has already validated them, so
/// enumeration cannot fail.
/// </summary>
public readonly ref struct RecordHeaders
{
    /// <summary>The size of the smallest header: an empty key and a null value.</summary>
    internal const int HeaderBytesMin = 2;

    internal RecordHeaders(int count, ReadOnlySpan<byte> encoded)
    {
        Count = count;
        Encoded = encoded;
    }

    public int Count { get; }

    /// <summary>The encoded headers, without the count that precedes them.</summary>
    internal ReadOnlySpan<byte> Encoded { get; }

    public RecordHeadersWalk GetEnumerator() => new(this);
}
