using System;

namespace Testbed.Wire.Records;

/// <summary>
/// A parsed record header. The key is raw bytes, by convention text. The value may be null.
/// </summary>
public readonly ref struct RecordHeaderView(ReadOnlySpan<byte> key, OptionalBytes value)
{
    public ReadOnlySpan<byte> Key { get; } = key;

    public OptionalBytes Value { get; } = value;
}
