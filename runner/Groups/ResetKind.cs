namespace Testbed.Runner;

/// <summary>The ways to choose the new offset in a reset.</summary>
internal enum ResetKind
{
    Earliest,
    Latest,

    /// <summary>The committed offset, or the latest offset if none is committed.</summary>
    Current,

    Offset,

    /// <summary>The committed offset plus a positive or negative number.</summary>
    Shift,

    /// <summary>The first record at or after a timestamp, or the latest offset if there is none.</summary>
    Time,

    /// <summary>The offsets in the file given with --from-file.</summary>
    File,
}
