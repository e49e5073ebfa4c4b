namespace Testbed.Log;

/// <summary>
/// The lifecycle stage of a <see cref="PartitionFile"/>. The suffixes are Kafka's, so that Kafka and Testbed
/// can recover each other's directories.
/// </summary>
public enum PartitionFileStage
{
    /// <summary>No suffix: the file is part of the log.</summary>
    Live = 0,

    /// <summary>`.cleaned`: compaction is writing it; nothing depends on it.</summary>
    Cleaned,

    /// <summary>`.swap`: complete and synced, and about to replace old segments.</summary>
    Swap,

    /// <summary>`.deleted`: replaced or expired, and waiting for its delayed deletion.</summary>
    Deleted,
}
