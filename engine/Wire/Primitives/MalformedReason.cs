namespace Testbed.Wire;

/// <summary>The reason why a message could not be parsed.</summary>
public enum MalformedReason
{
    /// <summary>A value, length or count extends beyond the end of the input.</summary>
    Truncated,

    /// <summary>A length or count below -1.</summary>
    NegativeLength,

    /// <summary>A null in a field that is not nullable in this version.</summary>
    UnexpectedNull,

    /// <summary>A variable-length integer that is longer than its value needs, or than 32 bits.</summary>
    OverlongVarInt,

    /// <summary>A string of more than <see cref="Foundation.Limits.StringMaxBytes"/> bytes.</summary>
    StringTooLong,

    /// <summary>Tag numbers that do not ascend, or one that comes twice.</summary>
    TagOrder,

    /// <summary>A tagged field whose declared size differs from the size of its value.</summary>
    TagSize,

    /// <summary>A known tagged field in a message version that does not support it.</summary>
    TagNotInVersion,

    /// <summary>An invalid null indicator before a nullable struct.</summary>
    PresenceMarker,

    /// <summary>A metadata record whose frame version is not 1.</summary>
    UnknownFrame,

    /// <summary>A record of a type that no schema describes.</summary>
    UnknownType,

    /// <summary>A record in a version that its schema does not have.</summary>
    UnknownVersion,

    /// <summary>An unknown API key, for which the request header cannot be parsed.</summary>
    UnknownApi,

    /// <summary>A frame whose length is negative or above the limit.</summary>
    FrameLength,

    /// <summary>Bytes after the end of the message.</summary>
    TrailingBytes,

    /// <summary>More list entries, tagged fields or text than the reader has memory for.</summary>
    TooManyEntries,
}
