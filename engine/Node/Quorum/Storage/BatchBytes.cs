using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Node.Quorum;

/// <summary>Parses and concatenates the record batches of the metadata log.</summary>
internal static class BatchBytes
{
    /// <summary>
    /// Splits the bytes into batches without copying. Returns null on a wrong checksum, an unreadable control
    /// record, or trailing bytes.
    /// </summary>
    public static IReadOnlyList<LogBatch>? TryRead(Memory<byte> bytes)
    {
        var batches = new List<LogBatch>();
        var position = 0;
        var reader = new RecordBatchReader(bytes.Span);
        while (reader.TryRead(out var batch))
        {
            if (!batch.IsCrcValid || batch.LastOffsetDelta < 0 || !TryReadVoters(batch, out var voters))
            {
                return null;
            }
            batches.Add(new LogBatch(
                new LeaderEpoch(batch.PartitionLeaderEpoch),
                new Offset(batch.BaseOffset),
                new Offset(batch.LastOffset + 1),
                bytes.Slice(position, batch.SizeInBytes))
            {
                Voters = voters,
            });
            position += batch.SizeInBytes;
        }
        return reader.Rest.IsEmpty ? batches : null;
    }

    /// <summary>Copies the batches into one array.</summary>
    public static byte[] Join(IReadOnlyList<LogBatch> batches)
    {
        var size = 0;
        foreach (var batch in batches)
        {
            size += batch.Bytes.Length;
        }
        var joined = new byte[size];
        var position = 0;
        foreach (var batch in batches)
        {
            batch.Bytes.CopyTo(joined.AsMemory(position));
            position += batch.Bytes.Length;
        }
        return joined;
    }

    /// <summary>
    /// Returns a batch's metadata records; empty for a control batch, null if one is malformed.
    /// </summary>
    public static IReadOnlyList<IMetadataRecord>? TryReadRecords(LogBatch stored)
    {
        var records = new List<IMetadataRecord>();
        var batch = new RecordBatch(stored.Bytes.Span);
        if (batch.Attributes.IsControl)
        {
            return records;
        }
        var reader = new RecordReader(batch.Body, batch.RecordsCount);
        try
        {
            while (reader.TryRead(out var record))
            {
                var value = new WireReader(record.Value.Bytes.ToArray());
                records.Add(MetadataRecordFrame.Read(ref value, out _));
            }
        }
        catch (MalformedMessageException)
        {
            return null;
        }
        return reader.Fault == RecordFault.None ? records : null;
    }

    /// <summary>True if the batches start with a snapshot header and end with a snapshot footer.</summary>
    public static bool IsSnapshot(IReadOnlyList<LogBatch> batches) =>
        FirstType(batches[0]) == ControlRecordType.SnapshotHeader
        && FirstType(batches[^1]) == ControlRecordType.SnapshotFooter;

    private static ControlRecordType? FirstType(LogBatch stored)
    {
        var batch = new RecordBatch(stored.Bytes.Span);
        var reader = new RecordReader(batch.Body, batch.RecordsCount);
        return batch.Attributes.IsControl
            && reader.TryRead(out var record)
            && ControlRecordKey.TryRead(record.Key, out var key) ? key.Type : null;
    }

    private static bool TryReadVoters(RecordBatch batch, out VoterSet? voters)
    {
        voters = null;
        if (!batch.Attributes.IsControl)
        {
            return true;
        }
        var reader = new RecordReader(batch.Body, batch.RecordsCount);
        try
        {
            while (reader.TryRead(out var record))
            {
                if (ControlRecordKey.TryRead(record.Key, out var key)
                    && key.Type == ControlRecordType.KRaftVoters)
                {
                    var value = new WireReader(record.Value.Bytes.ToArray());
                    voters = VoterRecords.Read(VotersRecord.Read(ref value, 0));
                }
            }
        }
        catch (MalformedMessageException)
        {
            return false;
        }
        return reader.Fault == RecordFault.None;
    }
}
