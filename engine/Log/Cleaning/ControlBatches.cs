using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>Classifies control batches for compaction.</summary>
internal static class ControlBatches
{
    /// <summary>Returns Other for an unknown or unreadable record, so that the batch is kept.</summary>
    public static ControlBatchKind KindOf(RecordBatch batch, ByteBuffer scratch)
    {
        if (batch.RecordsCount == 0)
        {
            return ControlBatchKind.Emptied;
        }
        var status = RecordBody.Open(batch, scratch, Limits.UncompressedMaxBytes, out var records);
        if (status != DecompressStatus.Ok)
        {
            return ControlBatchKind.Other;
        }
        var reader = new RecordReader(records, batch.RecordsCount);
        if (!reader.TryRead(out var record) || !ControlRecordKey.TryRead(record.Key, out var key))
        {
            return ControlBatchKind.Other;
        }
        return key.Type switch
        {
            ControlRecordType.Commit => ControlBatchKind.Commit,
            ControlRecordType.Abort => ControlBatchKind.Abort,
            _ => ControlBatchKind.Other,
        };
    }
}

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
