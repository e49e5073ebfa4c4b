namespace Testbed.Client;

/// <summary>auto.offset.reset: selects the start position if there is no valid committed offset.</summary>
public enum OffsetReset
{
    /// <summary>Start after the newest record.</summary>
    Latest,

    /// <summary>Start at the log start offset.</summary>
    Earliest,

    /// <summary>
    /// Start at the first record that is no older than <see cref="GroupOptions.OffsetResetAgeMs"/>, or else
    /// after the newest record (KIP-1106).
    /// </summary>
    ByDuration,

    /// <summary>Do not reset. A poll returns OFFSET_OUT_OF_RANGE, and fetching stops until a seek.</summary>
    None,
}
