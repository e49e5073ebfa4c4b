namespace Testbed.Log;

/// <summary>The kind of data that a <see cref="BatchWalk"/> found at its position.</summary>
public enum WalkKind
{
    /// <summary>A complete batch of format 2 with a valid CRC.</summary>
    Batch,

    /// <summary>A batch with a plausible header but a wrong CRC.</summary>
    DamagedBatch,

    /// <summary>Bytes that are not a batch. A valid batch may follow.</summary>
    NoBatch,

    /// <summary>The window is too short to decide.</summary>
    NeedMore,

    /// <summary>The file's end.</summary>
    End,
}
