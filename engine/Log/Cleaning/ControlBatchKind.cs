namespace Testbed.Log;

/// <summary>The kinds of control batch that compaction distinguishes.</summary>
internal enum ControlBatchKind
{
    /// <summary>
    /// An earlier compaction removed the record and kept the header for the producer state.
    /// </summary>
    Emptied,

    /// <summary>A commit marker.</summary>
    Commit,

    /// <summary>An abort marker.</summary>
    Abort,

    /// <summary>Any other control batch.</summary>
    Other,
}
