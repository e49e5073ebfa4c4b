using System;

namespace Testbed.Wire;

/// <summary>
/// Thrown when input bytes are not a valid message. A connection handles it by closing; a log reader treats
/// the record as corrupt.
/// </summary>
public sealed class MalformedMessageException(MalformedReason reason, int position)
    : Exception($"malformed message: {reason} at byte {position}")
{
    public MalformedReason Reason { get; } = reason;

    /// <summary>The byte position in the input, at or just after the invalid value.</summary>
    public int Position { get; } = position;
}
