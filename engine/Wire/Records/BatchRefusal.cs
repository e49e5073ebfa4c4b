using System;
using System.Collections.Generic;

namespace Testbed.Wire.Records;

/// <summary>The error for a rejected batch. Accepted batches do not allocate one.</summary>
internal sealed record BatchRefusal(ErrorCode Error, string Message, bool IsOfContent)
{
    /// <summary>The errors of individual records.</summary>
    public IReadOnlyList<RecordError> RecordErrors { get; init; } = Array.Empty<RecordError>();

    public static BatchRefusal OfOutline(ErrorCode error, string message) => new(error, message, false);

    public static BatchRefusal OfContent(ErrorCode error, string message) => new(error, message, true);
}
