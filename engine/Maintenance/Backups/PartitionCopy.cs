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
    ClusterQueries queries, BackupStore store, SavedPartition saved, CutPartition cut)
{
    private const int FetchBytes = 4 * 1024 * 1024;
    private const int PieceBytes = 16 * 1024 * 1024;
    private const int WaitMs = 500;
    private const long TimeoutMs = 30_000;
    private const short VersionWithTopicIds = 13;

    private readonly List<ReadOnlyMemory<byte>> _batches = [];    // of the next piece
    private long _cutMs;
    private long _next;
    private int _heldBytes;

    /// <summary>Waits for the throttle, and counts the bytes of a fetch.</summary>
    public required Func<int, EngineTask> Pace { get; init; }

    /// <summary>True until the log has shown the last batch that an earlier run has saved.</summary>
    private bool IsUnconfirmed => saved.LeaderEpoch < 0;

    /// <summary>Drops the pieces that cannot stay. Call this before <see cref="Run"/>.</summary>
    public void Prepare(long cutMs)
    {
        var ends = cut.Ends;
        _cutMs = cutMs;
        saved.Pieces.RemoveAll(it => it.End <= ends.StartOffset);
        var isOutdated = ends.DeleteRetentionMs >= 0
            && (cutMs - saved.FreshMs >= ends.DeleteRetentionMs / 2
                || saved.SizeBytes > (2 * ends.SizeBytes) + PieceBytes);
        if (isOutdated || saved.Pieces is [] || saved.End > ends.EndOffset || saved.Start > ends.StartOffset)
        {
            Reset();
        }
        saved.Start = ends.StartOffset;
    }

    /// <summary>Returns null if all is copied, and otherwise the reason why another cut is needed.</summary>
    public async EngineTask<string?> Run()
    {
        var (progressAt, ends) = (queries.Shard.Now, cut.Ends);
        _next = IsUnconfirmed ? saved.End - 1 : saved.End;
        while (_next < ends.EndOffset || saved.LeaderEpoch != ends.LeaderEpoch)
        {
            var (from, fetched) = (_next, await Fetch());
            if (fetched.Value is not { } part)
            {
                await SavePiece();
                return $"{cut.Name} cannot be read: {queries.WordsOf(fetched)}";
            }
            if (part.DivergingEpoch.EndOffset >= 0)
            {
                Reset();
                continue;
            }
            var records = IsUnconfirmed ? Confirm(part.Records.Memory) : part.Records.Memory;
            saved.LeaderEpoch = IsUnconfirmed ? -1 : ends.LeaderEpoch;
            if (!await TryAdd(records))
            {
                return $"{cut.Name} has a damaged batch at offset {_next}; see testbed scrub";
            }
            await Pace(records.Length);
            progressAt = _next != from ? queries.Shard.Now : progressAt;
            if (queries.Shard.Now.MsSince(progressAt) > TimeoutMs)
            {
                return $"the leader of {cut.Name} sends no records at offset {_next}";
            }
        }
        await SavePiece();
        saved.End = ends.EndOffset;
        return null;
    }

    private void Reset()
    {
        saved.Pieces.Clear();
        _batches.Clear();
        (_heldBytes, saved.FreshMs) = (0, _cutMs);
        (saved.End, _next) = (cut.Ends.StartOffset, cut.Ends.StartOffset);
        (saved.LeaderEpoch, saved.LastEpoch) = (cut.Ends.LeaderEpoch, -1);
    }

    /// <summary>Returns what follows the last saved batch, or nothing if the log has another batch.</summary>
    private ReadOnlyMemory<byte> Confirm(ReadOnlyMemory<byte> records)
    {
        if (records.Length < StoredBatch.HeaderBytes)
        {
            return default;
        }
        var batch = StoredBatch.Read(records.Span);
        if (batch.EndOffset.Value != saved.End || batch.Crc != saved.LastCrc
            || BatchCheck.SizeOf(records.Span) is not > 0 || batch.SizeBytes > records.Length)
        {
            Reset();
            return default;
        }
        (_next, saved.LeaderEpoch, saved.LastEpoch) = (saved.End, cut.Ends.LeaderEpoch, batch.Epoch.Value);
        return records[batch.SizeBytes..];
    }

    /// <summary>True if compaction has removed nothing up to the end of this batch, or of the cut.</summary>
    private bool FollowsWithoutGap(StoredBatch batch, ReadOnlySpan<byte> bytes) =>
        _next >= cut.Ends.EndOffset
        || (batch.BaseOffset.Value == _next && batch.EndOffset.Value
            == _next + BinaryPrimitives.ReadInt32BigEndian(bytes[BatchLayout.RecordsCount..]));

    /// <summary>After an election, the leader first checks that its log has the last saved batch.</summary>
    private async EngineTask<AdminResult<FetchResponsePartitionData>> Fetch()
    {
        var wanted = new FetchRequestPartition
        {
            Partition = cut.Name.Partition,
            CurrentLeaderEpoch = cut.Ends.LeaderEpoch,
            FetchOffset = _next,
            LastFetchedEpoch = saved.LeaderEpoch == cut.Ends.LeaderEpoch ? -1 : saved.LastEpoch,
            PartitionMaxBytes = FetchBytes,
        };
        var request = new FetchRequest
        {
            MinBytes = 1,
            MaxWaitMs = _next < cut.Ends.EndOffset ? WaitMs : 0,
            Topics = [new() { TopicId = saved.TopicId, Partitions = [wanted] }],
        };
        var outcome = await queries.Client.Send<FetchResponse>(
            cut.Leader, request, new(TimeoutMs, VersionWithTopicIds));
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
    private async EngineTask<bool> TryAdd(ReadOnlyMemory<byte> records)
    {
        while (BatchCheck.SizeOf(records.Span) is > 0 and var size && size <= records.Length)
        {
            var (bytes, batch) = (records[..(int)size], StoredBatch.Read(records.Span));
            records = records[(int)size..];
            if (!BatchCheck.HasRightCrc(bytes.Span, size))
            {
                return false;
            }
            if (saved.FreshMs is null && !FollowsWithoutGap(batch, bytes.Span))
            {
                Reset();
                break;
            }
            if (batch.BaseOffset.Value >= cut.Ends.EndOffset)
            {
                _next = cut.Ends.EndOffset;
                break;
            }

            // The offsets of one segment differ by less than 2^31.
            if (_batches is [var first, ..] && (_heldBytes + size > PieceBytes
                || batch.EndOffset - StoredBatch.Read(first.Span).BaseOffset > int.MaxValue))
            {
                await SavePiece();
            }
            if (batch.EndOffset.Value > _next)
            {
                _batches.Add(bytes);
                (_heldBytes, _next) = (_heldBytes + bytes.Length, batch.EndOffset.Value);
            }
        }
        return true;
    }

    private async EngineTask SavePiece()
    {
        if (_batches is not [var first, ..])
        {
            return;
        }
        var (content, at) = (new byte[_heldBytes], 0);
        foreach (var batch in _batches)
        {
            batch.CopyTo(content.AsMemory(at));
            at += batch.Length;
        }
        var (head, last) = (StoredBatch.Read(first.Span), StoredBatch.Read(_batches[^1].Span));
        var piece =
            new SavedPiece(head.BaseOffset.Value, last.EndOffset.Value, _heldBytes, Crc32C.Of(content));
        _batches.Clear();
        _heldBytes = 0;
        await store.Put(saved.ObjectOf(piece).Key, content);
        saved.Pieces.Add(piece);
        (saved.End, saved.LastEpoch, saved.LastCrc) = (piece.End, last.Epoch.Value, last.Crc);
    }
}
