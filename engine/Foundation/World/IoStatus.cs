namespace Testbed.Foundation;

/// <summary>The status of a completed disk operation.</summary>
public enum IoStatus
{
    Ok,

    /// <summary>No such file or directory.</summary>
    NotFound,

    /// <summary>The file system is full, or a quota is exceeded. Existing data stays readable.</summary>
    NoSpace,

    /// <summary>
    /// The device failed. After a failed write or sync the file's contents are unknown, so never retry.
    /// </summary>
    Failed,

    /// <summary>
    /// Windows refuses to open, replace or delete a file that is in use. Nothing has changed. The engine
    /// never sees this status, because a layer above the disk retries.
    /// </summary>
    InUse,

    /// <summary>
    /// Windows cannot rename a directory with open files. A layer above the disk moves its files instead.
    /// </summary>
    NotMovable,
}
