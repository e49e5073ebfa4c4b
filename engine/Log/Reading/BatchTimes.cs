using System;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>Searches the timestamps of the records in [start, bound) of one valid batch.</summary>
internal readonly struct BatchTimes(IBuffers buffers, Offset start, Offset bound)
{
    /// <summary>Returns the first record with at least this timestamp.</summary>
    public TimestampedOffset? First(ReadOnlySpan<byte> bytes, long leastMs) =>
        Search(bytes, leastMs, stopsAtFirst: true);

    /// <summary>Returns the largest timestamp, or -1.</summary>
    public long Latest(ReadOnlySpan<byte> bytes) => Search(bytes, 0, stopsAtFirst: false)?.TimestampMs ?? -1;

    private TimestampedOffset? Search(ReadOnlySpan<byte> bytes, long leastMs, bool stopsAtFirst)
    {
        var batch = new RecordBatch(bytes);
        var epoch = new LeaderEpoch(batch.PartitionLeaderEpoch);
        var scratch = new ByteBuffer(buffers);
        TimestampedOffset? found = null;
        var records = new StreamedRecordReader(batch, scratch);
        while ((found is null || !stopsAtFirst) && records.TryRead(out var record))
        {
            var offset = new Offset(batch.OffsetOf(record));
            var timestampMs = batch.TimestampOf(record);
            if (timestampMs >= leastMs && offset >= start && offset < bound)
            {
                (found, leastMs) = (new TimestampedOffset(offset, timestampMs, epoch), timestampMs);
            }
        }
        records.Dispose();
        scratch.Release();
        return found;
    }
}
