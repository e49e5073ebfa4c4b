using System;
using System.Runtime.InteropServices;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Transactions;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Node.Requests;

/// <summary>Validates a producer's batch for one partition, and appends it.</summary>
/// <remarks>
/// A batch above max.message.bytes is rejected, as in Kafka. So is one that would exceed segment.bytes as
/// stored, with RECORD_LIST_TOO_LARGE. Followers and restores still copy such a batch.
/// </remarks>
internal sealed class BatchAppender(NodeContext node, WriteVerifier verifier)
{
    /// <summary>From this version on, a Produce adds its partitions to the transaction.</summary>
    public const short FirstVersionThatAdds = 12;

    private const short FirstVersionWithAbortable = 11;
    private const string NotAdded = "the partition is not part of the producer's ongoing transaction";
    private const string NotVerified = "the transaction coordinator has not confirmed the write yet";
    private const string DiskFull = "the broker's disk is full; lower the retention, or enlarge the disk";
    private const string CutOff = "the broker reaches neither a controller nor the partition's followers";
    private const string OutsideTransaction = "the batch is not transactional, but a transaction is open";

    private readonly ByteBuffer _unpacked = new(node.Shard.Buffers);
    private readonly ByteBuffer _packed = new(node.Shard.Buffers);

    public static ErrorCode CheckPartition(Partition partition) =>
        Controller.TopicNames.IsInternal(partition.Name.Topic)
            ? ErrorCode.InvalidTopicException
            : partition.CheckAppend();

    public ProduceOutcome Append(
        in Attempt attempt, Partition partition, ProduceRequestPartitionProduceData part)
    {
        var error = CheckPartition(partition);
        if (error != ErrorCode.None)
        {
            return ProduceOutcome.Refused(error, null, Offset.None);
        }
        if (partition.IsCutOff)
        {
            node.Shard.Trace.Mark("cut-off-leader-refused");
            return ProduceOutcome.Refused(ErrorCode.NotLeaderOrFollower, CutOff, Offset.None);
        }
        return attempt.Acks == -1 && !partition.HasEnoughInSync
            ? ProduceOutcome.Refused(ErrorCode.NotEnoughReplicas, null, StartOf(partition))
            : part.ExpectedEnd >= 0 && !ConditionalAppend.TryAdmit(partition, part)
            ? ProduceOutcome.Refused(ConditionalAppend.Lost, null, StartOf(partition))
            : part.SkippedOffsets != 0 ? Skip(attempt, partition, part)
            : AppendBatch(attempt, partition, MemoryMarshal.AsMemory(part.Records.Memory));
    }

    /// <summary>See <see cref="ConditionalAppend.Skipping"/>. Ordinary producers may not do this.</summary>
    private ProduceOutcome Skip(
        in Attempt attempt, Partition partition, ProduceRequestPartitionProduceData part)
    {
        var isValid =
            part is { ExpectedEnd: >= 0, SkippedOffsets: > 0 and <= ConditionalAppend.SkippedOffsetsMax };
        var error = !attempt.Exchange.Access.Has(AclOperation.Alter, AclResource.Topic, partition.Name.Topic)
                ? ErrorCode.TopicAuthorizationFailed
            : !isValid ? ErrorCode.InvalidRecord
            : !partition.Log.LogDir.Room.Admits(SpaceUse.Records) ? ErrorCode.KafkaStorageError
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            return ProduceOutcome.Refused(error, null, Offset.None);
        }
        if (part.Records.SizeBytes > 0)
        {
            var rules = partition.Settings.Produce with
            {
                SkippedOffsets = part.SkippedOffsets,
                Codec = null,
            };
            return ValidateAndAppend(attempt, partition, MemoryMarshal.AsMemory(part.Records.Memory), rules);
        }
        var appended = ConditionalAppend.Skip(partition, node.Shard.Buffers, part.SkippedOffsets);
        return new(appended.BaseOffset, appended.EndOffset) { LogStartOffset = StartOf(partition) };
    }

    /// <summary>Validates and appends a batch. Most batches are patched in place and never copied.</summary>
    private ProduceOutcome AppendBatch(in Attempt attempt, Partition partition, Memory<byte> records)
    {
        var rules = partition.Settings.Produce;
        return attempt.Exchange.Relayed?.FactsOf(records, rules) is { } facts
            ? AppendChecked(attempt, partition, records, facts)
            : ValidateAndAppend(attempt, partition, records, rules);
    }

    private ProduceOutcome ValidateAndAppend(
        in Attempt attempt, Partition partition, Memory<byte> records, ProduceRules rules)
    {
        var version = attempt.Exchange.Version;
        var verdict = BatchValidator.Validate(records.Span, rules, version, node.Shard.WallMs, _unpacked);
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

    private Offset StartOf(Partition partition) => node.Tiers.StartOf(partition);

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
            SequenceVerdictKind.Append when NoRoom(attempt, partition, batch) is { } problem =>
                ProduceOutcome.Refused(ErrorCode.NotEnoughReplicas, problem, Offset.None),
            SequenceVerdictKind.Append when !disk.Admits(SpaceUse.Records, records.Length) =>
                ProduceOutcome.Refused(ErrorCode.KafkaStorageError, DiskFull, StartOf(partition)),
            SequenceVerdictKind.Append => Write(attempt, partition, records, facts),
            SequenceVerdictKind.Duplicate => Known(partition, verdict),
            SequenceVerdictKind.OutOfOrder => ProduceOutcome.Refused(
                ErrorCode.OutOfOrderSequenceNumber, null, StartOf(partition)),
            _ => ProduceOutcome.Refused(ErrorCode.InvalidProducerEpoch, null, StartOf(partition)),
        };
    }

    /// <summary>Also logs the refusal, because producers retry it without showing its message.</summary>
    private string? NoRoom(in Attempt attempt, Partition partition, RecordBatch batch)
    {
        var problem = node.NewProducers.Refusal(partition, Sequence(batch));
        if (problem is not null)
        {
            attempt.Exchange.Report($"a new producer must wait: {problem}");
        }
        return problem;
    }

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
        var error = verifier.Admit(attempt.First, partition, producer, batch.BaseSequence, isVersion2);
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
    internal readonly record struct Attempt(
        Exchange Exchange, short Acks, Verification? First, bool IsConditional);
}
