namespace Testbed.Log;

/// <summary>The kind of content in a <see cref="PartitionFile"/>.</summary>
public enum PartitionFileKind
{
    /// <summary>`.log`: record batches.</summary>
    Log = 0,

    /// <summary>`.index`: maps offsets to file positions.</summary>
    OffsetIndex,

    /// <summary>`.timeindex`: maps timestamps to offsets.</summary>
    TimeIndex,

    /// <summary>`.txnindex`: aborted transactions. Not every segment has this file.</summary>
    TransactionIndex,

    /// <summary>`.snapshot`: the producer state at the offset.</summary>
    Snapshot,
}
