using System;
using System.Diagnostics.CodeAnalysis;

namespace Testbed.Wire.Records;

/// <summary>A nullable span of bytes. Null differs from empty: only a null value is a tombstone.</summary>
internal readonly ref struct OptionalBytes
{
    private readonly bool _isThere;

    public OptionalBytes(ReadOnlySpan<byte> bytes)
    {
        Bytes = bytes;
        _isThere = true;
    }

    public static OptionalBytes Null => default;

    /// <summary>The bytes, empty if the value is null.</summary>
    public ReadOnlySpan<byte> Bytes { get; }

    public bool IsNull => !_isThere;

    public static implicit operator OptionalBytes(ReadOnlySpan<byte> bytes) => new(bytes);

    [SuppressMessage("Performance", "CA1517", Justification = "The conversion above takes a ReadOnlySpan.")]
    public static implicit operator OptionalBytes(Span<byte> bytes) => new(bytes);

    public static implicit operator OptionalBytes(byte[]? bytes) =>
        bytes is null ? default : new OptionalBytes(bytes);

    public byte[]? ToArray() => IsNull ? null : Bytes.ToArray();
}
