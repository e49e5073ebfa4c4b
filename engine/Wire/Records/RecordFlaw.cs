namespace Testbed.Wire.Records;

/// <summary>The reason why a well-formed record is rejected.</summary>
internal enum RecordFlaw
{
    None = 0,

    /// <summary>The record has no key, but the topic is compacted.</summary>
    NullKey,

    /// <summary>The create time is too far from the broker's clock.</summary>
    TimestampOutOfRange,

    /// <summary>
    /// The producer set LogAppendTime, and the record's create time cannot be used instead.
    /// </summary>
    TimestampTypeSet,
}
