namespace Testbed.Log;

/// <summary>The kinds of <see cref="FileOperation"/>.</summary>
public enum FileOperationKind
{
    Delete,

    /// <summary>Renames the file durably, replacing any file with the new name.</summary>
    Rename,

    /// <summary>Syncs the directory, which makes all earlier operations durable.</summary>
    SyncNames,
}
