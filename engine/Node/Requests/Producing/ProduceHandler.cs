using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Authorization;
using Testbed.Node.Replication;
using Testbed.Node.Requests.Monitoring;
using Testbed.Node.Requests.Transactions;
using Testbed.Node.Transactions;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Node.Requests.Producing;

/// <summary>
/// Handles Produce, versions 3 to 13. Validates and appends each partition's batch.
/// <see cref="PendingProduce"/> responds once the batches are written or, with acks=all, committed. The
/// first batch of a transaction in a partition waits for the <see cref="WriteVerifier"/>.
/// </summary>
internal sealed class ProduceHandler : RequestHandler<ProduceRequest>, IDeadlineSink<PendingProduce>
{
    private const short FirstVersionWithAbortable = 11;
    private const short FirstVersionThatAdds = 12;
    private const short FirstVersionWithTopicIds = 13;
    private const string NotAdded = "the partition is not part of the producer's ongoing transaction";
    private const string NotVerified = "the transaction coordinator has not confirmed the write yet";
    private const string NoRoom = "the broker has no memory left for the state of a new producer";
    private const string DiskFull = "the broker's disk is full; lower the retention, or enlarge the disk";
    private const string OutsideTransaction = "the batch is not transactional, but a transaction is open";

    private readonly NodeContext _node;
    private readonly WriteVerifier _verifier;
    private readonly ByteBuffer _unpacked;
    private readonly ByteBuffer _packed;
    private readonly DeadlineQueue<PendingProduce> _waiting;

    public ProduceHandler(NodeContext node, WriteVerifier verifier)
    {
        (_node, _verifier) = (node, verifier);
        _unpacked = new ByteBuffer(node.Shard.Buffers);
        _packed = new ByteBuffer(node.Shard.Buffers);
        _waiting = new DeadlineQueue<PendingProduce>(node.Shard, this);
    }

    public void OnDeadline(PendingProduce row) => row.OnDeadline();

    protected override void Handle(Exchange exchange, ProduceRequest request)
    {
        if (request.TransactionalId is { } id
            && exchange.Access.Covers(AclResource.TransactionalId, id)
            && FirstWritesOf(request, exchange.Access) is { } first)
        {
            _ = VerifyThenAppend(exchange, request, first);
        }
        else
        {
            _ = AppendAll(exchange, request, null);
        }
    }

    /// <summary>Collects the batches that would open a transaction. Returns null if there are none.</summary>
    private Verification? FirstWritesOf(ProduceRequest request, in RequestAccess access)
    {
        Verification? first = null;
        var version = access.Version;
        var isVersion2 = version >= FirstVersionThatAdds;
        foreach (var topic in request.TopicData)
        {
            foreach (var part in topic.PartitionData)
            {
                if (TransactionalBatch(part) is var (producer, sequence)
                    && _node.Find(topic.Name, IdOf(topic, version), part.Index, out _) is { } partition
                    && CheckPartition(partition) == ErrorCode.None
                    && !producer.IsNone
                    && access.Covers(AclResource.Topic, partition.Name.Topic)
                    && _verifier.IsNeeded(partition, producer, isVersion2))
                {
                    first ??= new Verification(request.TransactionalId!, producer, isVersion2);
                    _verifier.Include(first, partition, sequence);
                }
            }
        }
        return first;
    }

    private async EngineTask VerifyThenAppend(Exchange exchange, ProduceRequest request, Verification first)
    {
        exchange.HoldLaterBack();
        await _verifier.Run(first);
        exchange.LetLaterStart();
        if (exchange.IsAbandoned || !exchange.Scheduler.IsReady)
        {
            exchange.Disconnect();
        }
        else
        {
            _ = AppendAll(exchange, request, first);
        }
    }

    /// <summary>Pauses between batches, because a small request can take minutes to decompress.</summary>
    private async EngineTask AppendAll(Exchange exchange, ProduceRequest request, Verification? first)
    {
        var pending = new PendingProduce(_node, exchange, _waiting, request.Acks);
        var access = exchange.Access;
        var tooLarge = exchange.SkimmedBytes > 0 ? exchange.Bounds.ReportSkimmed(exchange) : null;
        var refusal = tooLarge is null ? RequestRefusal(request, access) : ErrorCode.MessageTooLarge;
        var (isFirst, resumedTicks) = (true, (long?)null);
        foreach (var topic in request.TopicData)
        {
            pending.AddTopic(topic.Name, topic.TopicId);
            var topicId = IdOf(topic, exchange.Version);
            var isDenied = refusal == ErrorCode.None && _node.IsDenied(access, topic.Name, topicId);
            foreach (var part in topic.PartitionData)
            {
                if (!isFirst && _node.Shard.ShouldYield())
                {
                    Charge(exchange, resumedTicks);
                    _node.Shard.Trace.Mark("produce-paused");
                    exchange.HoldLaterBack();
                    await _node.Shard.Yield();
                    exchange.LetLaterStart();
                    resumedTicks = _node.Shard.ReadWorkClock();
                    var isWanted = exchange.Scheduler.IsReady && (request.Acks == 0 || !exchange.IsAbandoned);
                    refusal = isWanted ? refusal : ErrorCode.NotLeaderOrFollower;
                    isDenied = refusal == ErrorCode.None && _node.IsDenied(access, topic.Name, topicId);
                }
                isFirst = false;
                var error = isDenied ? ErrorCode.TopicAuthorizationFailed : refusal;
                var partition = error == ErrorCode.None
                    ? _node.Find(topic.Name, topicId, part.Index, out error)
                    : null;
                var outcome = partition is null
                    ? ProduceOutcome.Refused(error, tooLarge, Offset.None)
                    : Append(new(exchange, request.Acks, first, part.ExpectedEnd >= 0), partition, part);
                pending.AddPartition(part.Index, partition, outcome);
            }
        }
        Charge(exchange, resumedTicks);
        pending.Complete(request.TimeoutMs);
    }

    /// <summary>Counts the time since a pause for the request quota.</summary>
    private void Charge(Exchange exchange, long? resumedTicks)
    {
        if (resumedTicks is { } began)
        {
            exchange.TimeQuota?.Spend(_node.Shard.Now, _node.Shard.ReadWorkClock() - began);
        }
    }

    private static Uuid? IdOf(ProduceRequestTopicProduceData topic, short version) =>
        version >= FirstVersionWithTopicIds ? topic.TopicId : null;

    /// <summary>
    /// Returns the error for the whole request, or None. The causes are an invalid acks value, and
    /// transactional records without a transactional id that the sender may use.
    /// </summary>
    private static ErrorCode RequestRefusal(ProduceRequest request, in RequestAccess access)
    {
        if (request.Acks is < -1 or > 1)
        {
            return ErrorCode.InvalidRequiredAcks;
        }
        return HasTransactionalRecords(request)
            && (request.TransactionalId is not { } id || !access.MayUse(AclResource.TransactionalId, id))
            ? ErrorCode.TransactionalIdAuthorizationFailed
            : ErrorCode.None;
    }

    private static bool HasTransactionalRecords(ProduceRequest request)
    {
        foreach (var topic in request.TopicData)
        {
            foreach (var part in topic.PartitionData)
            {
                if (TransactionalBatch(part) is not null)
                {
                    return true;
                }
            }
        }
        return false;
    }

    /// <summary>Returns the producer and the sequence if the records are a transactional batch.</summary>
    private static (ProducerStamp Producer, int Sequence)? TransactionalBatch(
        ProduceRequestPartitionProduceData part)
    {
        var records = part.Records.Memory.Span;
        var frame = BatchFrame.Of(records);
        return frame.Framing == BatchFraming.Whole
            && new RecordBatch(records[..(int)frame.SizeBytes]) is { Attributes.IsTransactional: true } batch
                ? (new ProducerStamp(batch.ProducerId, batch.ProducerEpoch), batch.BaseSequence)
                : null;
    }

    private static ErrorCode CheckPartition(Partition partition) =>
        Controller.TopicNames.IsInternal(partition.Name.Topic)
            ? ErrorCode.InvalidTopicException
            : partition.CheckAppend();

    private ProduceOutcome Append(
        in Attempt attempt, Partition partition, ProduceRequestPartitionProduceData part)
    {
        var error = CheckPartition(partition);
        if (error != ErrorCode.None)
        {
            return ProduceOutcome.Refused(error, null, Offset.None);
        }
        return attempt.Acks == -1 && !partition.HasEnoughInSync
            ? ProduceOutcome.Refused(ErrorCode.NotEnoughReplicas, null, StartOf(partition))
            : part.ExpectedEnd >= 0 && !ConditionalAppend.TryAdmit(partition, part)
            ? ProduceOutcome.Refused(ConditionalAppend.Lost, null, StartOf(partition))
            : part.SkippedOffsets != 0 ? Skip(attempt.Exchange.Access, partition, part)
            : AppendBatch(attempt, partition, MemoryMarshal.AsMemory(part.Records.Memory));
    }

    /// <summary>See <see cref="ConditionalAppend.Skipping"/>. Ordinary producers may not do this.</summary>
    private ProduceOutcome Skip(
        in RequestAccess access, Partition partition, ProduceRequestPartitionProduceData part)
    {
        var isValid = part is { ExpectedEnd: >= 0, Records.SizeBytes: 0 }
            && part.SkippedOffsets is > 0 and <= ConditionalAppend.SkippedOffsetsMax;
        var error = !access.Has(AclOperation.Alter, AclResource.Topic, partition.Name.Topic)
                ? ErrorCode.TopicAuthorizationFailed
            : !isValid ? ErrorCode.InvalidRecord
            : !partition.Log.LogDir.Room.Admits(SpaceUse.Records) ? ErrorCode.KafkaStorageError
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            return ProduceOutcome.Refused(error, null, Offset.None);
        }
        var appended = ConditionalAppend.Skip(partition, _node.Shard.Buffers, part.SkippedOffsets);
        return new(appended.BaseOffset, appended.EndOffset) { LogStartOffset = StartOf(partition) };
    }

    /// <summary>Validates and appends a batch. Most batches are patched in place and never copied.</summary>
    private ProduceOutcome AppendBatch(in Attempt attempt, Partition partition, Memory<byte> records)
    {
        var (rules, version) = (partition.Settings.Produce, attempt.Exchange.Version);
        if (attempt.Exchange.Relayed?.FactsOf(records, rules) is { } facts)
        {
            return AppendChecked(attempt, partition, records, facts);
        }
        var verdict = BatchValidator.Validate(records.Span, rules, version, _node.Shard.WallMs, _unpacked);
        var outcome = verdict.IsOk ? AppendChecked(attempt, partition, records, verdict.Facts)
            : IsStored(partition, records, verdict, out var stored) ? stored
            : ProduceOutcome.Refused(
                verdict.Error,
                verdict.Message,
                verdict.IsContentRefused ? StartOf(partition) : Offset.None,
                verdict.RecordErrors);
        _unpacked.Release();
        return outcome;
    }

    /// <summary>
    /// Whether an oversized batch is a retry of one that was stored under a higher size limit. If the retry
    /// were rejected, the producer would split it, and the pieces would not be recognized as duplicates.
    /// </summary>
    private bool IsStored(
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

    private Offset StartOf(Partition partition) => _node.Tiers.StartOf(partition);

    private ProduceOutcome Known(Partition partition, in SequenceVerdict verdict) =>
        new(verdict.Known.BaseOffset, verdict.Known.EndOffset)
        {
            LogStartOffset = StartOf(partition),
            LogAppendTimeMs = verdict.Known.TimestampMs,
        };

    private ProduceOutcome AppendChecked(
        in Attempt attempt, Partition partition, Memory<byte> records, in BatchFacts facts)
    {
        var batch = new RecordBatch(records.Span);
        var verdict = partition.Log.CanAppend(Sequence(batch));    // first, because it expires producers
        if (batch.ProducerId >= 0 && TransactionRefusal(attempt, partition, batch) is { } refusal)
        {
            return refusal;
        }
        var disk = partition.Log.LogDir.Room;
        return verdict.Kind switch
        {
            SequenceVerdictKind.Append when !HasRoomFor(new ProducerId(batch.ProducerId), partition) =>
                ProduceOutcome.Refused(ErrorCode.NotEnoughReplicas, NoRoom, Offset.None),
            SequenceVerdictKind.Append when !disk.Admits(SpaceUse.Records, records.Length) =>
                ProduceOutcome.Refused(ErrorCode.KafkaStorageError, DiskFull, StartOf(partition)),
            SequenceVerdictKind.Append => Write(attempt, partition, records, facts),
            SequenceVerdictKind.Duplicate => Known(partition, verdict),
            SequenceVerdictKind.OutOfOrder => ProduceOutcome.Refused(
                ErrorCode.OutOfOrderSequenceNumber, null, StartOf(partition)),
            _ => ProduceOutcome.Refused(ErrorCode.InvalidProducerEpoch, null, StartOf(partition)),
        };
    }

    private bool HasRoomFor(ProducerId producer, Partition partition) =>
        producer.Value < 0
        || partition.Log.Producers.Find(producer) is not null
        || _node.Shard.MeasurePressure() < MemoryPressure.Critical;

    /// <summary>Checks a batch against its producer's transaction. Returns null if it may pass.</summary>
    private ProduceOutcome? TransactionRefusal(in Attempt attempt, Partition partition, RecordBatch batch)
    {
        var producer = new ProducerStamp(batch.ProducerId, batch.ProducerEpoch);
        if (!batch.Attributes.IsTransactional)
        {
            return partition.Log.Producers is { OpenTransactionCount: > 0 } producers
                && producers.Find(producer.Id) is { CurrentTransactionStart: not null }
                    ? ProduceOutcome.Refused(ErrorCode.InvalidTxnState, OutsideTransaction, Offset.None)
                    : null;
        }
        var version = attempt.Exchange.Version;
        var isVersion2 = version >= FirstVersionThatAdds;
        var error = _verifier.Admit(attempt.First, partition, producer, batch.BaseSequence, isVersion2);
        var (code, message) = error switch
        {
            // Producers of all versions retry NOT_ENOUGH_REPLICAS.
            WriteVerifier.Retry => (ErrorCode.NotEnoughReplicas, NotVerified),
            ErrorCode.ConcurrentTransactions when !isVersion2 => (ErrorCode.NotEnoughReplicas, NotVerified),
            ErrorCode.TransactionAbortable =>
                (TransactionErrors.FitAbortable(error, version, FirstVersionWithAbortable), NotAdded),
            _ => (error, null),
        };
        return code == ErrorCode.None ? null : ProduceOutcome.Refused(code, message, Offset.None);
    }

    private ProduceOutcome Write(
        in Attempt attempt, Partition partition, Memory<byte> records, in BatchFacts facts)
    {
        var exchange = attempt.Exchange;
        AppendedBatch appended;
        if (facts.NeedsReencode)
        {
            var error = BatchReencoder.Reencode(
                records.Span, facts, partition.Settings.Produce, _unpacked, _packed);
            var refusal = error == ErrorCode.None
                ? SegmentRefusal(attempt, partition, _packed.Length)
                : ProduceOutcome.Refused(error, null, StartOf(partition));
            if (refusal is not null)
            {
                _packed.Release();
                return refusal.Value;
            }
            var packed = _packed.Detach();
            appended = partition.Append(packed.Memory, packed.Lease);
            packed.Release();
        }
        else if (SegmentRefusal(attempt, partition, records.Length) is { } refusal)
        {
            return refusal;
        }
        else
        {
            RecordBatchPatch.Stamp(records.Span, facts);
            appended = partition.Append(records, exchange.RequestBuffer);
        }
        if (exchange.IsMeasured)
        {
            var count = appended.EndOffset - appended.BaseOffset;
            exchange.Traffic.Produced(new RecordsProduced(partition.Name.Topic, count, records.Length));
        }
        return new ProduceOutcome(appended.BaseOffset, appended.EndOffset)
        {
            LogStartOffset = StartOf(partition),
            LogAppendTimeMs = facts.TimestampType == TimestampType.LogAppendTime ? facts.MaxTimestampMs : -1,
        };
    }

    /// <summary>
    /// Refuses a batch that no segment can hold. A conditional append may pass, because a restore copies
    /// batches that were accepted under an earlier segment.bytes.
    /// </summary>
    private static ProduceOutcome? SegmentRefusal(in Attempt attempt, Partition partition, int sizeBytes) =>
        partition.Log.Settings.SegmentBytes is var limit && sizeBytes > limit && !attempt.IsConditional
            ? ProduceOutcome.Refused(
                ErrorCode.RecordListTooLarge,
                $"the batch has {sizeBytes} bytes; send smaller batches, or raise segment.bytes from {limit}",
                Offset.None)
            : null;

    /// <summary>The values of a request that the append of one batch needs.</summary>
    private readonly record struct Attempt(
        Exchange Exchange, short Acks, Verification? First, bool IsConditional);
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
