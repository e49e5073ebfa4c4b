using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Node.Requests.Producing;

/// <summary>
/// Handles Produce, versions 3 to 13. Validates and appends each partition's batch.
/// <see cref="PendingProduce"/> responds once the batches are written or, with acks=all, committed.
/// </summary>
internal sealed class ProduceHandler : RequestHandler<ProduceRequest>, IDeadlineSink<PendingProduce>
{
    private const short FirstVersionWithTopicIds = 13;

    private readonly NodeContext _node;
    private readonly ByteBuffer _unpacked;
    private readonly ByteBuffer _packed;
    private readonly DeadlineQueue<PendingProduce> _waiting;

    public ProduceHandler(NodeContext node)
    {
        _node = node;
        _unpacked = new ByteBuffer(node.Shard.Buffers);
        _packed = new ByteBuffer(node.Shard.Buffers);
        _waiting = new DeadlineQueue<PendingProduce>(node.Shard, this);
    }

    public void OnDeadline(PendingProduce row) => row.OnDeadline();

    protected override void Handle(Exchange exchange, ProduceRequest request)
    {
        var pending = new PendingProduce(_node, exchange, _waiting, request.Acks);
        var refusal = RequestRefusal(request);
        foreach (var topic in request.TopicData)
        {
            pending.AddTopic(topic.Name, topic.TopicId);
            Uuid? topicId = exchange.Version >= FirstVersionWithTopicIds ? topic.TopicId : null;
            foreach (var part in topic.PartitionData)
            {
                var error = refusal;
                var partition = error == ErrorCode.None
                    ? _node.Find(topic.Name, topicId, part.Index, out error)
                    : null;
                var outcome = partition is null
                    ? ProduceOutcome.Refused(error, null, Offset.None)
                    : Append(exchange, partition, MemoryMarshal.AsMemory(part.Records.Memory), request.Acks);
                pending.AddPartition(part.Index, partition, outcome);
            }
        }
        pending.Complete(request.TimeoutMs);
    }

    /// <summary>
    /// Returns the error for the whole request, or None. The causes are an invalid acks value, and
    /// transactional records without a transactional id, which Kafka treats as an authorization failure.
    /// </summary>
    private static ErrorCode RequestRefusal(ProduceRequest request)
    {
        if (request.Acks is < -1 or > 1)
        {
            return ErrorCode.InvalidRequiredAcks;
        }
        return request.TransactionalId is null && HasTransactionalRecords(request)
            ? ErrorCode.TransactionalIdAuthorizationFailed
            : ErrorCode.None;
    }

    private static bool HasTransactionalRecords(ProduceRequest request)
    {
        foreach (var topic in request.TopicData)
        {
            foreach (var part in topic.PartitionData)
            {
                var records = part.Records.Memory.Span;
                var frame = BatchFrame.Of(records);
                if (frame.Framing == BatchFraming.Whole
                    && new RecordBatch(records[..(int)frame.SizeBytes]).Attributes.IsTransactional)
                {
                    return true;
                }
            }
        }
        return false;
    }

    private ProduceOutcome Append(Exchange exchange, Partition partition, Memory<byte> records, short acks)
    {
        var error = Controller.TopicNames.IsInternal(partition.Name.Topic)
            ? ErrorCode.InvalidTopicException
            : partition.CheckAppend();
        if (error != ErrorCode.None)
        {
            return ProduceOutcome.Refused(error, null, Offset.None);
        }
        return acks == -1 && !partition.HasEnoughInSync
            ? ProduceOutcome.Refused(ErrorCode.NotEnoughReplicas, null, partition.Log.StartOffset)
            : AppendBatch(partition, records, exchange.RequestBuffer, exchange.Version);
    }

    /// <summary>Validates and appends a batch. Most batches are patched in place and never copied.</summary>
    private ProduceOutcome AppendBatch(Partition partition, Memory<byte> records, Lease owner, short version)
    {
        var rules = partition.Settings.Produce;
        var verdict = BatchValidator.Validate(records.Span, rules, version, _node.Shard.WallMs, _unpacked);
        var outcome = verdict.IsOk ? AppendChecked(partition, records, owner, verdict.Facts)
            : IsStored(partition, records, verdict, out var stored) ? stored
            : ProduceOutcome.Refused(
                verdict.Error,
                verdict.Message,
                verdict.IsContentRefused ? partition.Log.StartOffset : Offset.None,
                verdict.RecordErrors);
        _unpacked.Release();
        return outcome;
    }

    /// <summary>
    /// Whether an oversized batch is a retry of one that was stored under a higher size limit. If the retry
    /// were rejected, the producer would split it, and the pieces would not be recognized as duplicates.
    /// </summary>
    private static bool IsStored(
        Partition partition, Memory<byte> records, in BatchVerdict refusal, out ProduceOutcome stored)
    {
        stored = default;
        if (refusal.Error != ErrorCode.MessageTooLarge)
        {
            return false;
        }
        var batch = new RecordBatch(records.Span);
        var verdict = partition.Log.CanAppend(Sequence(batch));
        stored = Known(partition, verdict);
        return verdict.Kind == SequenceVerdictKind.Duplicate && batch.IsCrcValid;
    }

    private static SequencedBatch Sequence(RecordBatch batch) => new(
        new ProducerId(batch.ProducerId), batch.ProducerEpoch, batch.BaseSequence, batch.LastSequence);

    private static ProduceOutcome Known(Partition partition, in SequenceVerdict verdict) =>
        new(verdict.Known.BaseOffset, verdict.Known.EndOffset)
        {
            LogStartOffset = partition.Log.StartOffset,
            LogAppendTimeMs = verdict.Known.TimestampMs,
        };

    private ProduceOutcome AppendChecked(
        Partition partition, Memory<byte> records, Lease owner, in BatchFacts facts)
    {
        var batch = new RecordBatch(records.Span);
        if (batch.Attributes.IsTransactional)
        {
            // No transaction can be open, because there is no transaction coordinator yet.
            return ProduceOutcome.Refused(ErrorCode.InvalidTxnState, "no transaction is open", Offset.None);
        }
        var verdict = partition.Log.CanAppend(Sequence(batch));
        return verdict.Kind switch
        {
            SequenceVerdictKind.Append => Write(partition, records, owner, facts),
            SequenceVerdictKind.Duplicate => Known(partition, verdict),
            SequenceVerdictKind.OutOfOrder => ProduceOutcome.Refused(
                ErrorCode.OutOfOrderSequenceNumber, null, partition.Log.StartOffset),
            _ => ProduceOutcome.Refused(ErrorCode.InvalidProducerEpoch, null, partition.Log.StartOffset),
        };
    }

    private ProduceOutcome Write(Partition partition, Memory<byte> records, Lease owner, in BatchFacts facts)
    {
        AppendedBatch appended;
        if (facts.NeedsReencode)
        {
            var error = BatchReencoder.Reencode(
                records.Span, facts, partition.Settings.Produce, _unpacked, _packed);
            if (error != ErrorCode.None)
            {
                _packed.Release();
                return ProduceOutcome.Refused(error, null, partition.Log.StartOffset);
            }
            var packed = _packed.Detach();
            appended = partition.Append(packed.Memory, packed.Lease);
            packed.Release();
        }
        else
        {
            RecordBatchPatch.Stamp(records.Span, facts);
            appended = partition.Append(records, owner);
        }
        return new ProduceOutcome(appended.BaseOffset, appended.EndOffset)
        {
            LogStartOffset = partition.Log.StartOffset,
            LogAppendTimeMs = facts.TimestampType == TimestampType.LogAppendTime ? facts.MaxTimestampMs : -1,
        };
    }
}

/// <summary>The result of appending one batch: its offsets [BaseOffset, EndOffset), or an error.</summary>
internal readonly record struct ProduceOutcome(Offset BaseOffset, Offset EndOffset)
{
    public ErrorCode Error { get; private init; }

    public string? Message { get; private init; }

    public IReadOnlyList<RecordError> RecordErrors { get; private init; } = Array.Empty<RecordError>();

    public Offset LogStartOffset { get; init; } = Offset.None;

    /// <summary>The append time if the topic uses LogAppendTime, a duplicate's timestamp, or -1.</summary>
    public long LogAppendTimeMs { get; init; } = -1;

    public static ProduceOutcome Refused(
        ErrorCode error, string? message, Offset logStart, IReadOnlyList<RecordError>? recordErrors = null) =>
        new(Offset.None, Offset.None)
        {
            Error = error,
            Message = message,
            LogStartOffset = logStart,
            RecordErrors = recordErrors ?? Array.Empty<RecordError>(),
        };
}
