namespace Testbed.Wire.Records;

/// <summary>
/// The fields of a record to write. The headers are written separately, so only their count and size are
/// included.
/// </summary>
internal readonly ref struct RecordFields
{
    private const byte AttributesBytes = 1;

    public required long TimestampDelta { get; init; }

    public required int OffsetDelta { get; init; }

    public required OptionalBytes Key { get; init; }

    public required OptionalBytes Value { get; init; }

    public required int HeaderCount { get; init; }

    public required int HeadersSizeBytes { get; init; }

    /// <summary>The value of the record's length field: all bytes after it, including the headers.</summary>
    public int SizeBytes =>
        AttributesBytes + ZigZagVarint.SizeOf(TimestampDelta) + ZigZagVarint.SizeOf(OffsetDelta)
        + RecordWriter.SizeOf(Key) + RecordWriter.SizeOf(Value)
        + ZigZagVarint.SizeOf(HeaderCount) + HeadersSizeBytes;
}
