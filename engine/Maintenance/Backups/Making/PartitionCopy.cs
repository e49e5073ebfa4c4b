using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Maintenance.Backups;

/// <summary>Brings the saved records of one partition up to a cut.</summary>
/// <remarks>
/// <para>
/// It fetches as a consumer of uncommitted records does, so it gets each batch as it is stored, also markers,
/// aborted records and those of the object store. The saved pieces stay unless the log no longer begins with
/// them, or compaction may have removed a tombstone or a marker that they lack.
/// </para>
/// <para>
/// Within a run, leader epochs and delete.retention.ms tell this. Between runs, the cluster may have been
/// restored, which repeats epochs, and its settings may have been changed and changed back. So the pieces of
/// an earlier run stay only if the log has their last batch, and a record at each offset after it.
/// </para>
/// </remarks>
internal sealed class PartitionCopy(
    ClusterQueries queries, SavedPartition saved, NodeId leader, DescribeLogDirsResponseEnd ends)
{
    private const int FetchBytes = 4 * 1024 * 1024;
    private const int WaitMs = 500;
    private const long TimeoutMs = 30_000;
    private const short VersionWithTopicIds = 13;

    private readonly List<ReadOnlyMemory<byte>> _held = [];    // the batches of the next piece, by fetch
    private long _cutMs;
    private long _next;
    private long _heldBase;
    private int _heldBytes;
    private int _heldEpoch;

    public SavedPartition Saved => saved;

    /// <summary>Begins to store batches, and returns their piece.</summary>
    public required Func<SavedPartition, ReadOnlyMemory<byte>, SavedPiece> Store { get; init; }

    /// <summary>Waits for the throttle and the store, and counts the bytes of a fetch.</summary>
    public required Func<int, EngineTask> Pace { get; init; }

    /// <summary>True until the log has shown the last batch that an earlier run has saved.</summary>
    private bool IsUnconfirmed => saved.LeaderEpoch < 0;

    /// <summary>Drops the pieces that cannot stay. Call this before <see cref="Run"/>.</summary>
    public void Prepare(long cutMs)
    {
        _cutMs = cutMs;
        saved.Pieces.RemoveAll(it => it.End <= ends.StartOffset);
        saved.IsCompacted = ends.DeleteRetentionMs >= 0;
        var isOutdated = saved.IsCompacted && !(cutMs - saved.FreshMs < ends.DeleteRetentionMs / 2);
        if (isOutdated || saved.Pieces is [] || saved.End > ends.EndOffset || saved.Start > ends.StartOffset)
        {
            Reset();
        }
        saved.Start = ends.StartOffset;
    }

    /// <summary>Returns null if all is copied, and otherwise the reason why another cut is needed.</summary>
    public async EngineTask<string?> Run()
    {
        var progressAt = queries.Shard.Now;
        _next = IsUnconfirmed ? saved.End - 1 : saved.End;
        while (_next < ends.EndOffset || saved.LeaderEpoch != ends.LeaderEpoch)
        {
            var (from, fetched) = (_next, await Fetch());
            if (fetched.Value is not { } part)
            {
                SavePiece();
                return $"it cannot be read at offset {_next}: {queries.WordsOf(fetched)}";
            }
            if (part.DivergingEpoch.EndOffset >= 0)
            {
                Reset();
                continue;
            }
            var records = IsUnconfirmed ? Confirm(part.Records.Memory) : part.Records.Memory;
            saved.LeaderEpoch = IsUnconfirmed ? -1 : ends.LeaderEpoch;
            if (!TryAdd(records))
            {
                SavePiece();
                return $"it has a damaged batch at offset {_next}; see testbed scrub";
            }
            await Pace(records.Length);
            progressAt = _next != from ? queries.Shard.Now : progressAt;
            if (queries.Shard.Now.MsSince(progressAt) > TimeoutMs)
            {
                return $"its leader sends no records at offset {_next}";
            }
        }
        SavePiece();
        saved.End = ends.EndOffset;
        return null;
    }

    private void Reset()
    {
        saved.Pieces.Clear();
        _held.Clear();
        (_heldBytes, saved.FreshMs) = (0, _cutMs);
        (saved.End, _next) = (ends.StartOffset, ends.StartOffset);
        (saved.LeaderEpoch, saved.LastEpoch) = (ends.LeaderEpoch, -1);
    }

    /// <summary>Returns what follows the last saved batch, or nothing if the log has another batch.</summary>
    private ReadOnlyMemory<byte> Confirm(ReadOnlyMemory<byte> records)
    {
        if (records.Length < StoredBatch.HeaderBytes)
        {
            return default;
        }
        var batch = StoredBatch.Read(records.Span);
        if (batch.EndOffset.Value != saved.End || batch.Crc != saved.Pieces[^1].LastCrc
            || BatchCheck.SizeOf(records.Span) is not > 0 || batch.SizeBytes > records.Length)
        {
            Reset();
            return default;
        }
        (_next, saved.LeaderEpoch, saved.LastEpoch) = (saved.End, ends.LeaderEpoch, batch.Epoch.Value);
        return records[batch.SizeBytes..];
    }

    /// <summary>True if compaction has removed nothing up to the end of this batch, or of the cut.</summary>
    private bool FollowsWithoutGap(StoredBatch batch, ReadOnlySpan<byte> bytes) =>
        _next >= ends.EndOffset
        || (batch.BaseOffset.Value == _next && batch.EndOffset.Value
            == _next + BinaryPrimitives.ReadInt32BigEndian(bytes[BatchLayout.RecordsCount..]));

    /// <summary>After an election, the leader first checks that its log has the last saved batch.</summary>
    private async EngineTask<AdminResult<FetchResponsePartitionData>> Fetch()
    {
        var wanted = new FetchRequestPartition
        {
            Partition = saved.Name.Partition,
            CurrentLeaderEpoch = ends.LeaderEpoch,
            FetchOffset = _next,
            LastFetchedEpoch = saved.LeaderEpoch == ends.LeaderEpoch ? -1 : saved.LastEpoch,
            PartitionMaxBytes = FetchBytes,
        };
        var request = new FetchRequest
        {
            MinBytes = 1,
            MaxWaitMs = _next < ends.EndOffset ? WaitMs : 0,
            Topics = [new() { TopicId = saved.TopicId, Partitions = [wanted] }],
        };
        var outcome = await queries.Client.Send<FetchResponse>(
            leader, request, new(TimeoutMs, VersionWithTopicIds));
        return outcome.Response switch
        {
            null => AdminResult<FetchResponsePartitionData>.NoResponse(outcome),
            { Responses: [{ Partitions: [var part] }] } => part.ErrorCode == ErrorCode.None
                ? AdminResult<FetchResponsePartitionData>.Ok(part)
                : AdminResult<FetchResponsePartitionData>.Refused(part.ErrorCode),
            var response => AdminResult<FetchResponsePartitionData>.Refused(response.ErrorCode),
        };
    }

    /// <summary>Takes the whole batches below the cut. Returns false if one is damaged.</summary>
    private bool TryAdd(ReadOnlyMemory<byte> records)
    {
        var takenBytes = 0;    // the batches at the start of the records that are still to be held
        while (BatchCheck.SizeOf(records.Span[takenBytes..]) is > 0 and var size
            && size <= records.Length - takenBytes)
        {
            var bytes = records.Slice(takenBytes, (int)size);
            var batch = StoredBatch.Read(bytes.Span);
            if (!BatchCheck.HasRightCrc(bytes.Span, size))
            {
                Hold(records[..takenBytes]);
                return false;
            }
            if (saved.FreshMs is null && !FollowsWithoutGap(batch, bytes.Span))
            {
                Reset();
                return true;
            }
            if (batch.BaseOffset.Value >= ends.EndOffset)
            {
                _next = ends.EndOffset;
                break;
            }
            if (batch.EndOffset.Value <= _next)
            {
                Hold(records[..takenBytes]);
                records = records[(takenBytes + bytes.Length)..];
                takenBytes = 0;
                continue;
            }

            // The offsets of one segment differ by less than 2^31.
            if (_heldBytes + takenBytes > 0 && batch.EndOffset.Value - _heldBase > int.MaxValue)
            {
                Hold(records[..takenBytes]);
                SavePiece();
                records = records[takenBytes..];
                takenBytes = 0;
            }
            _heldBase = _heldBytes + takenBytes == 0 ? batch.BaseOffset.Value : _heldBase;
            (_next, _heldEpoch) = (batch.EndOffset.Value, batch.Epoch.Value);
            takenBytes += bytes.Length;
        }
        Hold(records[..takenBytes]);
        return true;
    }

    private void Hold(ReadOnlyMemory<byte> batches)
    {
        if (!batches.IsEmpty)
        {
            _held.Add(batches);
            _heldBytes += batches.Length;
        }
        if (_heldBytes >= PackWriter.SmallBytes)
        {
            SavePiece();
        }
    }

    private void SavePiece()
    {
        if (_held is [])
        {
            return;
        }
        var piece = Store(saved, PackWriter.Join(_held, _heldBytes));
        _held.Clear();
        _heldBytes = 0;
        saved.Pieces.Add(piece);
        (saved.End, saved.LastEpoch) = (piece.End, _heldEpoch);
    }
}
