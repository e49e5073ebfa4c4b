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
}
