using System.Collections.Generic;
using System.Linq;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Sim.Workloads;

/// <summary>Judges the response to one raw fetch. Create it just before the request is sent.</summary>
internal sealed class RawFetchCheck(
    RawTopic topic, NodeId broker, FetchRequest request, SortedDictionary<int, RawPosition> positions)
{
    private readonly List<RawLeadership?> _before =
        [.. topic.Logs.Select(log => topic.Leadership(broker, log))];
    private long _bytes;
    private bool _isEmpty;

    public void Judge(FetchResponse response)
    {
        var replies = response.Responses.SelectMany(static one => one.Partitions).ToList();
        foreach (var reply in replies)
        {
            Report(reply.PartitionIndex, positions.TryGetValue(reply.PartitionIndex, out var position)
                ? Read(position, reply)
                : "has this partition, which the client has not asked for");
        }
        // A partition may use up the size limit, and then lose its records to an error. A read_committed
        // fetch also drops records whose log has moved, because it cannot tell their aborted transactions.
        _isEmpty = _bytes == 0 && replies.TrueForAll(static one => one.ErrorCode == ErrorCode.None)
            && !(request.IsolationLevel == 1 && topic.IsMoved);
        foreach (var (index, position) in positions)
        {
            var reply = replies.Find(one => one.PartitionIndex == index);
            Report(index, reply is null && position.HighWatermark < 0 ? "lacks this partition"
                : topic.StillLeads(broker, position.Log, _before[index]) && response.ThrottleTimeMs == 0
                    ? ProblemOfLeader(position, reply, _before[index]!.View)
                : null);
        }
    }

    private void Report(int partition, string? problem)
    {
        if (problem is not null)
        {
            var offset = positions.GetValueOrDefault(partition)?.Asked.FetchOffset;
            topic.Fail(
                $"{topic.Name}-{partition}: broker {broker}'s response to a fetch from offset {offset} "
                + $"in session epoch {request.SessionEpoch} {problem}");
        }
    }

    private string? ProblemOfLeader(
        RawPosition position, FetchResponsePartitionData? reply, PartitionView then)
    {
        var offset = position.Asked.FetchOffset;
        var isInside = offset >= then.Start.Value && offset <= then.HighWatermark.Value;
        var (asked, epoch) = (position.Asked.CurrentLeaderEpoch, then.Epoch.Value);
        var now = topic.Leadership(broker, position.Log)!.View;

        // A fetch does not wait for the object store beyond its own deadline.
        var isRemote = topic.IsTiered && offset >= 0 && offset < now.Start.Value;
        return (reply?.ErrorCode ?? ErrorCode.None) switch
        {
            ErrorCode.FencedLeaderEpoch when asked >= 0 && asked < epoch => null,
            ErrorCode.UnknownLeaderEpoch when asked > epoch => null,
            ErrorCode.None when asked >= 0 && asked != epoch =>
                $"accepts leader epoch {asked} in epoch {epoch}",
            ErrorCode.None when position.HighWatermark > now.HighWatermark.Value =>
                $"has the high watermark {position.HighWatermark}, which is only {now.HighWatermark}",
            ErrorCode.None when reply is not null && reply.LastStableOffset != reply.HighWatermark =>
                $"has the last stable offset {reply.LastStableOffset} without a transaction",
            ErrorCode.None when (offset < then.Start.Value && !isRemote) || offset == RawPosition.BeyondEnd =>
                "has no error",
            ErrorCode.None when reply?.DivergingEpoch.EndOffset >= 0 => "denies a committed record's epoch",
            ErrorCode.None when position.HighWatermark < then.HighWatermark.Value =>
                $"leaves the high watermark at {position.HighWatermark}, which was {then.HighWatermark}",
            ErrorCode.None when offset < then.HighWatermark.Value && _isEmpty && !isRemote =>
                "has no records",
            ErrorCode.None or ErrorCode.KafkaStorageError or ErrorCode.NotLeaderOrFollower => null,
            ErrorCode.OffsetOutOfRange when !isInside => null,
            var error => $"is {error}",
        };
    }

    /// <summary>Only the first batch of a response may exceed the size limits (KIP-74).</summary>
    private string? Read(RawPosition position, FetchResponsePartitionData reply)
    {
        (position.HighWatermark, position.Next) = (reply.HighWatermark, position.Asked.FetchOffset);
        var batches = new RecordBatchReader(reply.Records.Memory.Span);
        var bytesBefore = _bytes;
        while (batches.TryRead(out var batch))
        {
            var isFirst = _bytes == 0;
            _bytes += batch.SizeInBytes;
            if (!isFirst
                && (_bytes > request.MaxBytes || _bytes - bytesBefore > position.Asked.PartitionMaxBytes))
            {
                return "exceeds a size limit";
            }
            if (batch.BaseOffset > position.Next || batch.LastOffset < position.Next
                || batch.LastOffset >= reply.HighWatermark)
            {
                return $"has the offsets {batch.BaseOffset} to {batch.LastOffset}, where {position.Next} is "
                    + $"next and the high watermark is {reply.HighWatermark}";
            }
            if (!batch.IsCrcValid || !TryAdd(position.Log, batch))
            {
                return $"has a batch at {batch.BaseOffset} that is damaged or differs from an earlier fetch";
            }
            position.Next = batch.LastOffset + 1;
        }
        return null;
    }

    private bool TryAdd(RawLog log, RecordBatch batch)
    {
        var scratch = new ByteBuffer(topic.Shard.Buffers);
        var isSame =
            RecordBody.Open(batch, scratch, Limits.UncompressedMaxBytes, out var body) == DecompressStatus.Ok;
        var records = new RecordReader(body, batch.RecordsCount);
        while (isSame && records.TryRead(out var record))
        {
            var number = RawBatch.NumberIn(record.Value.Bytes);
            isSame = log.TryAdd(
                new(batch.OffsetOf(record), number, batch.TimestampOf(record), batch.PartitionLeaderEpoch));
        }
        scratch.Release();
        return isSame;
    }
}
