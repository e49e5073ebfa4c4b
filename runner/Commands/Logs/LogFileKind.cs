namespace Testbed.Runner.Commands.Logs;

/// <summary>The type of a file in a log directory, derived from its name.</summary>
internal enum LogFileKind
{
    /// <summary>A file named OFFSET.log.</summary>
    Segment,

    /// <summary>A file named OFFSET.index.</summary>
    OffsetIndex,

    /// <summary>A file named OFFSET.timeindex.</summary>
    TimeIndex,

    /// <summary>A file named OFFSET.txnindex.</summary>
    AbortedTransactions,

    /// <summary>A file named OFFSET.snapshot.</summary>
    ProducerSnapshot,

    /// <summary>A snapshot of the metadata log: OFFSET-EPOCH.checkpoint or bootstrap.checkpoint.</summary>
    MetadataSnapshot,

    /// <summary>Batches that a follower has truncated: OFFSET-TIMESTAMP.dropped.</summary>
    DroppedRecords,

    /// <summary>The leader-epoch-checkpoint file.</summary>
    LeaderEpochs,

    /// <summary>A file named NAME-offset-checkpoint, directly in the log directory.</summary>
    OffsetCheckpoint,

    /// <summary>A text file such as partition.metadata, quorum-state or meta.properties.</summary>
    Text,

    /// <summary>
    /// A .deleted, .cleaned, .swap, .part or .tmp file, which waits to be renamed or deleted.
    /// </summary>
    Leftover,

    Unknown,
}
