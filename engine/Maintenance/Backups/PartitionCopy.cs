using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Backups;

/// <summary>Brings the saved records of one partition up to a cut.</summary>
/// <remarks>
/// It fetches as a consumer of uncommitted records does, so it gets each batch as it is stored, also markers,
/// aborted records and those of the object store. The saved pieces stay unless the log no longer begins with
/// them, or compaction may have removed a tombstone that they lack.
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
    private long _next;
    private int _heldBytes;

    /// <summary>Waits for the throttle, and counts the bytes of a fetch.</summary>
    public required Func<int, EngineTask> Pace { get; init; }

    /// <summary>Drops the pieces that cannot stay. Call this before <see cref="Run"/>.</summary>
    public void Prepare(long cutMs)
    {
        var ends = cut.Ends;
        var isOutdated = ends.DeleteRetentionMs >= 0
            && (cutMs - saved.FreshMs >= ends.DeleteRetentionMs / 2
                || saved.SizeBytes > (2 * ends.SizeBytes) + PieceBytes);
        if (isOutdated || saved.End > ends.EndOffset || saved.End <= ends.StartOffset
            || saved.Start > ends.StartOffset)
        {
            Reset();
            saved.FreshMs = cutMs;
        }
        saved.Pieces.RemoveAll(it => it.End <= ends.StartOffset);
        saved.Start = ends.StartOffset;
    }

    /// <summary>Returns null if all is copied, and otherwise the reason why another cut is needed.</summary>
    public async EngineTask<string?> Run()
    {
        var (progressAt, ends) = (queries.Shard.Now, cut.Ends);
        _next = saved.End;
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
            saved.LeaderEpoch = ends.LeaderEpoch;
            if (!await TryAdd(part.Records.Memory))
            {
                return $"{cut.Name} has a damaged batch at offset {_next}; see testbed scrub";
            }
            await Pace(part.Records.SizeBytes);
            progressAt = _next > from ? queries.Shard.Now : progressAt;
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
        (saved.End, _next) = (cut.Ends.StartOffset, cut.Ends.StartOffset);
        (saved.LeaderEpoch, saved.LastEpoch) = (cut.Ends.LeaderEpoch, -1);
    }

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
        (saved.End, saved.LastEpoch) = (piece.End, last.Epoch.Value);
    }
}
