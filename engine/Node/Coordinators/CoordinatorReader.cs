using System;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Node.Coordinators;

/// <summary>Replays a coordinator's log from its start into the coordinator's state.</summary>
internal sealed class CoordinatorReader(IShard shard, CoordinatorLog kind, ICoordinatorState state)
{
    private const int UnpackedMaxBytes = 256 * 1024 * 1024;

    private readonly ByteBuffer _unpacked = new(shard.Buffers);

    /// <summary>
    /// Replays the whole log. Returns the end offset that was read, and an error message or null.
    /// </summary>
    public async EngineTask<(Offset End, string? Problem)> Load(Partition partition)
    {
        while (true)
        {
            var log = partition.Log;
            var end = log.EndOffset;
            _ = await log.Finish();
            var problem = await Run(log, end);
            if (problem is null || partition.Log == log || state.IsClosed)
            {
                return (end, problem);
            }
            state.Clear();    // the log has moved to another directory: start over
        }
    }

    private async EngineTask<string?> Run(PartitionLog log, Offset end)
    {
        var next = log.StartOffset;
        string? problem = null;
        while (next < end && problem is null)
        {
            if (state.IsClosed || log.IsOffline)
            {
                // A closed coordinator ignores the result. Its log may already be truncated or closed.
                problem = $"its log is offline in {log.Disk.Name}";
                break;
            }
            var from = Offset.Max(next, log.StartOffset);
            var slice = await log.Read(from, end, shard.Knobs.CoordinatorReadBytes, atLeastOne: true);
            if (slice.Status == IoStatus.Ok && slice.SizeBytes == 0)
            {
                break;    // compaction has removed the remaining records
            }
            var bytes = new byte[slice.SizeBytes];
            var read = slice.Status == IoStatus.Ok
                ? await log.Disk.Read(slice.Range.File, slice.Range.Offset, bytes)
                : new IoResult(slice.Status);
            slice.Release();
            problem = read.IsOk && read.Count == bytes.Length
                ? Take(bytes, ref next)
                : slice.Damage ?? $"its log cannot be read in {log.Disk.Name}";
            shard.Trace.Mark("coordinator-log-read");
        }
        _unpacked.Release();
        return problem;
    }

    /// <summary>Replays whole batches. Returns an error message or null.</summary>
    public string? Take(ReadOnlySpan<byte> bytes, ref Offset next)
    {
        var batches = new RecordBatchReader(bytes);
        while (batches.TryRead(out var batch))
        {
            try
            {
                if (!Take(batch))
                {
                    return $"its log has a batch at {batch.BaseOffset} that cannot be read";
                }
            }
            catch (MalformedMessageException)
            {
                return $"its log has a malformed record at or after offset {batch.BaseOffset}";
            }
            next = new Offset(batch.LastOffset + 1);
        }
        return null;
    }

    private bool Take(RecordBatch batch)
    {
        if (batch.Attributes.IsControl)
        {
            Decide(batch);
            return true;
        }
        if (RecordBody.Open(batch, _unpacked, UnpackedMaxBytes, out var body) != DecompressStatus.Ok)
        {
            return false;
        }
        var records = new RecordReader(body, batch.RecordsCount);
        while (records.TryRead(out var record))
        {
            if (Read(record) is not { } read)
            {
                continue;    // a record type that only newer brokers know
            }
            if (batch.Attributes.IsTransactional)
            {
                state.ReplayPending(new ProducerId(batch.ProducerId), read.Key, read.Value);
            }
            else
            {
                state.Replay(read.Key, read.Value);
            }
        }
        _unpacked.Clear();
        return records.Fault == RecordFault.None;
    }

    private (ICoordinatorKey Key, ICoordinatorValue? Value)? Read(in RecordView record)
    {
        var key = new WireReader(record.Key.Bytes.ToArray());
        if (CoordinatorRecordFrame.ReadKey(kind, ref key) is not { } known)
        {
            return null;
        }
        if (record.Value.IsNull)
        {
            return (known, null);
        }
        var value = new WireReader(record.Value.Bytes.ToArray());
        return (known, CoordinatorRecordFrame.ReadValue(kind, known.RecordType, ref value, out _));
    }

    /// <summary>
    /// Replays a transaction marker. Compaction empties a marker only after the records of its transaction,
    /// so the outcome of an empty marker does not matter.
    /// </summary>
    private void Decide(RecordBatch batch)
    {
        var markers = new RecordReader(batch.Body, batch.RecordsCount);
        var isCommit = markers.TryRead(out var marker)
            && ControlRecordKey.TryRead(marker.Key, out var key)
            && key.Type == ControlRecordType.Commit;
        state.ReplayMarker(new ProducerId(batch.ProducerId), isCommit);
    }
}

/// <summary>The state of a coordinator, which is rebuilt by replaying its log.</summary>
internal interface ICoordinatorState
{
    /// <summary>Whether the node has stopped coordinating the partition, which ends the replay.</summary>
    bool IsClosed { get; }

    /// <summary>Called for each record outside a transaction. A null value is a tombstone.</summary>
    void Replay(ICoordinatorKey key, ICoordinatorValue? value);

    /// <summary>Called for each record of a transaction, before the outcome is known.</summary>
    void ReplayPending(ProducerId producer, ICoordinatorKey key, ICoordinatorValue? value)
    {
    }

    /// <summary>Called for each marker, which ends the producer's transaction.</summary>
    void ReplayMarker(ProducerId producer, bool isCommit)
    {
    }

    /// <summary>Called before the replay starts again from the beginning.</summary>
    void Clear();
}
