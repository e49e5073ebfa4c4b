using System;
using System.Collections.Immutable;

namespace Testbed.Compression;

/// <summary>The constants of RFC 1951 sections 3.2.5 and 3.2.7.</summary>
/// <remarks>
/// Only tables of bytes are spans. In unoptimized code, a constant span of wider numbers allocates at each
/// use.
/// </remarks>
internal static class DeflateTables
{
    /// <summary>The order in which a dynamic block lists the lengths for the code length alphabet.</summary>
    public static ReadOnlySpan<byte> CodeLengthOrder =>
        [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];

    /// <summary>Smallest match length of symbols 257 to 285.</summary>
    public static readonly ImmutableArray<ushort> LengthBase =
    [
        3, 4, 5, 6, 7, 8, 9, 10, 11, 13, 15, 17, 19, 23, 27, 31,
        35, 43, 51, 59, 67, 83, 99, 115, 131, 163, 195, 227, 258,
    ];

    public static ReadOnlySpan<byte> LengthExtraBits =>
        [0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 3, 3, 4, 4, 4, 4, 5, 5, 5, 5, 0];

    /// <summary>Smallest distance of symbols 0 to 29.</summary>
    public static readonly ImmutableArray<ushort> DistanceBase =
    [
        1, 2, 3, 4, 5, 7, 9, 13, 17, 25, 33, 49, 65, 97, 129, 193, 257, 385, 513, 769,
        1025, 1537, 2049, 3073, 4097, 6145, 8193, 12289, 16385, 24577,
    ];

    public static ReadOnlySpan<byte> DistanceExtraBits =>
        [0, 0, 0, 0, 1, 1, 2, 2, 3, 3, 4, 4, 5, 5, 6, 6, 7, 7, 8, 8, 9, 9, 10, 10, 11, 11, 12, 12, 13, 13];
}
