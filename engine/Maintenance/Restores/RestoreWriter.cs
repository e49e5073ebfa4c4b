using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Maintenance.Restores;

/// <summary>
/// Appends the pieces of a restore to one partition. The leader takes a piece only at its own offset, so a
/// repeated request cannot double it. If that offset is taken, the stored batch must be the same piece.
/// </summary>
internal sealed class RestoreWriter(ClusterQueries queries, TopicPartition partition)
{
    private const int RequestMs = 20_000;
    private const long PatienceMs = 120_000;
    private const int FetchWaitMs = 500;
    private const int RequestsAtOnce = 32;
    private const short VersionMin = 13;    // of Produce and Fetch, with topic ids

    private ClusterClient Cluster => queries.Client;

    /// <summary>Returns the offset from which the pieces must be built.</summary>
    /// <param name="storedStart">The log start offset in the store.</param>
    /// <param name="storedEnd">The log end offset in the store.</param>
    public async EngineTask<long> FindStart(long storedStart, long storedEnd)
    {
        var (first, end) = (await FindOffset(OffsetFinder.Earliest), await FindOffset(OffsetFinder.Latest));
        if (end > storedEnd)
        {
            throw Mismatch(storedEnd);
        }
        if (first == end)
        {
            return end;
        }
        RestorePiece? last = null;
        await Repeat(async leader =>
        {
            (var error, last) = await Fetch(leader, end - 1);
            return error;
        });
        return last!.Start >= storedStart ? last.Start
            : last.Batch is null ? last.End
            : throw Mismatch(last.Start);
    }

    public async EngineTask Append(IReadOnlyList<RestorePiece> pieces)
    {
        foreach (var some in pieces.Chunk(RequestsAtOnce))
        {
            var leader = Cluster.KnownLeader(partition);
            var sent = leader.IsFound ? some.Select(piece => Send(leader.Leader, piece)).ToList() : [];
            var errors = new List<ErrorCode>();
            foreach (var one in sent)
            {
                errors.Add((await one).Error);
            }
            foreach (var piece in some.Where((_, i) => i >= errors.Count || errors[i] != ErrorCode.None))
            {
                await Settle(piece);
            }
        }
    }

    /// <summary>Gives the partition its log start offset, after all pieces.</summary>
    public async EngineTask DeleteBelow(long offset)
    {
        if (offset > 0)
        {
            await Repeat(async _ => (await queries.Admin.DeleteRecords(partition, offset, RequestMs)).Error);
        }
    }

    /// <summary>Repeats a piece whose request has failed, until the log is known to have it.</summary>
    private EngineTask Settle(RestorePiece piece) => Repeat(async leader =>
    {
        var (error, message) = await Send(leader, piece);
        while (error == ConditionalAppend.Lost)
        {
            (error, var stored) = await Fetch(leader, piece.Start);
            if (stored is null || IsSame(stored, piece))
            {
                return error;
            }

            // The store has got further offsets without records since an earlier attempt.
            piece = stored.Batch is null && piece.Batch is null && stored.End < piece.End
                ? piece with { Start = stored.End }
                : throw Mismatch(piece.Start);
            (error, message) = await Send(leader, piece);
        }
        return error is ErrorCode.InvalidRecord or ErrorCode.UnsupportedVersion
            ? throw Failure(
                $"broker {leader.Node} refuses offset {piece.Start} of {partition}: "
                + $"{queries.WordsOf(error, message)}. Kafka and earlier releases cannot take a restore.")
            : error;
    });

    /// <summary>Ignores the header, in which the leader sets some fields.</summary>
    private static bool IsSame(RestorePiece stored, RestorePiece piece) =>
        stored.Start == piece.Start && stored.End == piece.End && (stored.Batch, piece.Batch) switch
        {
            ({ } one, { } other) =>
                one.AsSpan(BatchLayout.Records).SequenceEqual(other.AsSpan(BatchLayout.Records)),
            var (one, other) => one == other,
        };

    private static MaintenanceException Failure(string words) => new(StopCause.Refused, words);

    private MaintenanceException Mismatch(long offset) => Failure(
        $"offset {offset} of {partition} differs from the store: a producer has written to the topic, or the "
        + "store has changed. Stop the producers, delete the topic, and restore it again.");

    private async EngineTask<(ErrorCode Error, string? Message)> Send(
        PartitionLeader leader, RestorePiece piece)
    {
        var part = piece.Batch is { } batch
            ? ConditionalAppend.Of(batch, piece.Start)
            : ConditionalAppend.Skipping(piece.SkippedCount, piece.Start);
        (part.Index, part.SkippedOffsets) = (partition.Partition, piece.SkippedCount);
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = RequestMs,
            TopicData = [new() { TopicId = leader.TopicId, PartitionData = [part] }],
        };
        var terms = new RequestOptions(2 * RequestMs, VersionMin);
        var outcome = await Cluster.Send<ProduceResponse>(leader.Node, request, terms);
        return outcome.Response is { Responses: [{ PartitionResponses: [var it] }] }
            ? (it.ErrorCode, it.ErrorMessage)
            : (outcome.HasFailed ? outcome.Error : ErrorCode.UnknownServerError, null);
    }

    /// <summary>Returns the committed batch with this offset, or an error.</summary>
    private async EngineTask<(ErrorCode Error, RestorePiece? Piece)> Fetch(
        PartitionLeader leader, long offset)
    {
        var wanted = new FetchRequestPartition
        {
            Partition = partition.Partition,
            CurrentLeaderEpoch = leader.Epoch.Value,
            FetchOffset = offset,
            PartitionMaxBytes = 1,
        };
        var request = new FetchRequest
        {
            MinBytes = 1,
            MaxWaitMs = FetchWaitMs,
            Topics = [new() { TopicId = leader.TopicId, Partitions = [wanted] }],
        };
        var outcome = await Cluster.Send<FetchResponse>(leader.Node, request, new(RequestMs, VersionMin));
        if (outcome.Response is not { Responses: [{ Partitions: [var it] }] })
        {
            return (outcome.Response?.ErrorCode ?? outcome.Error, null);
        }
        var batches = new RecordBatchReader(it.Records.IsNull ? default : it.Records.Memory.Span);
        return batches.TryRead(out var batch)
            ? (ErrorCode.None, new RestorePiece(
                batch.BaseOffset,
                batch.LastOffset + 1,
                batch.RecordsCount > 0 ? batch.Bytes.ToArray() : null))
            : (it.ErrorCode == ErrorCode.None ? ErrorCode.OffsetNotAvailable : it.ErrorCode, null);
    }

    private async EngineTask<long> FindOffset(long timestamp)
    {
        var offset = 0L;
        await Repeat(async _ =>
        {
            var found = await queries.Admin.ListOffset(
                partition, timestamp, IsolationLevel.ReadUncommitted, RequestMs);
            offset = found.Offset.Value;
            return found.Error;
        });
        return offset;
    }

    /// <summary>Repeats a step at the current leader, until it succeeds or fails for good.</summary>
    private async EngineTask Repeat(Func<PartitionLeader, EngineTask<ErrorCode>> step)
    {
        var (deadline, backoff) = (Cluster.Shard.Now.PlusMs(PatienceMs), Cluster.NewBackoff("restore"));
        while (true)
        {
            var found = await Cluster.FindLeader(partition, deadline);
            var error = found.IsFound ? await step(found.Leader) : found.Error;
            if (error == ErrorCode.None)
            {
                return;
            }
            if (!await Cluster.PauseToRetry(error, backoff, deadline))
            {
                var needs = error == ErrorCode.TopicAuthorizationFailed
                    ? ". A restore needs Read, Write, Delete, Alter and AlterConfigs on the topic"
                    : "";
                throw Failure($"{partition}: {queries.WordsOf(error, null)}{needs}");
            }
            Cluster.MarkStale(partition.Topic);
        }
    }
}
