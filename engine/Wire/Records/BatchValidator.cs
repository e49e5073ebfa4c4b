using System;
using System.Collections.Generic;
using Testbed.Compression;
using Testbed.Foundation;

namespace Testbed.Wire.Records;

/// <summary>
/// Validates the data that a producer sent for one partition, which must be exactly one batch of format 2.
/// Checks the framing and CRC, then the header fields, then every record.
/// </summary>
/// <remarks>
/// The checks run in the order of Kafka's ProduceRequest.validateRecords, UnifiedLog and LogValidator, so
/// that a batch with several defects gets the same error. Where Kafka returns UNKNOWN_SERVER_ERROR, or stores
/// a batch that its own readers reject, this class returns a specific error. A valid uncompressed batch
/// causes no allocation.
/// </remarks>
internal static class BatchValidator
{
    private const short ZstdVersionMin = 7;    // first Produce version that allows zstd (KIP-110)

    /// <summary>
    /// During streaming decompression, a record is buffered only if its size is at most
    /// <see cref="ProduceRules.UnpackedAtOnceMaxBytes"/> divided by this value.
    /// </summary>
    private const int LargeRecordPart = 64;

    /// <param name="records">The records field of one partition; null counts as empty.</param>
    /// <param name="rules">The topic's settings.</param>
    /// <param name="apiVersion">Version of the Produce request.</param>
    /// <param name="nowMs">The broker's wall clock.</param>
    /// <param name="scratch">
    /// Overwritten with the decompressed records, which <see cref="BatchReencoder"/> can then reuse.
    /// </param>
    public static BatchVerdict Validate(
        ReadOnlySpan<byte> records, ProduceRules rules, short apiVersion, long nowMs, ByteBuffer scratch)
    {
        if (RefusalOfOutline(records, rules, apiVersion) is { } badOutline)
        {
            return new BatchVerdict(badOutline);
        }
        var batch = new RecordBatch(records);
        if (RefusalOfHeader(batch, rules) is { } badHeader)
        {
            return new BatchVerdict(badHeader);
        }
        if (batch.Body.Length > rules.UncompressedMaxBytes)
        {
            rules = rules with { Codec = null };    // once compressed, it would exceed that limit
        }
        var atOnceMaxBytes = Math.Min(rules.UnpackedAtOnceMaxBytes, rules.UncompressedMaxBytes);
        var status = RecordBody.Open(batch, scratch, atOnceMaxBytes, out var body);
        if (status == DecompressStatus.TooLarge)
        {
            return ValidateStreamed(batch, rules, nowMs, scratch);
        }
        if (status != DecompressStatus.Ok)
        {
            return new BatchVerdict(RefusalOf(status, batch, rules));
        }
        var reader = new RecordReader(body, batch.RecordsCount);
        return CheckRecords(batch, ref reader, rules, nowMs);
    }

    /// <summary>
    /// Validates a large batch while decompressing it. The records are never all in memory, so the batch
    /// keeps its codec regardless of compression.type.
    /// </summary>
    private static BatchVerdict ValidateStreamed(
        RecordBatch batch, ProduceRules rules, long nowMs, ByteBuffer window)
    {
        var reader = new StreamedRecordReader(
            batch, window, rules.UncompressedMaxBytes, rules.UnpackedAtOnceMaxBytes / LargeRecordPart);
        try
        {
            var verdict = CheckRecords(batch, ref reader, rules, nowMs);
            var status = reader.Finish();
            if (status != DecompressStatus.Ok)
            {
                return new BatchVerdict(RefusalOf(status, batch, rules));
            }
            return verdict.IsOk
                ? new BatchVerdict(verdict.Facts with { StoredCodec = verdict.Facts.Codec })
                : verdict;
        }
        finally
        {
            reader.Dispose();
        }
    }

    private static BatchRefusal RefusalOf(DecompressStatus status, RecordBatch batch, ProduceRules rules) =>
        status switch
        {
            DecompressStatus.Corrupt => BatchRefusal.OfContent(
                ErrorCode.CorruptMessage, "The compressed records are damaged"),
            DecompressStatus.TooLarge => BatchRefusal.OfContent(
                ErrorCode.MessageTooLarge,
                $"The records decompress to more than {rules.UncompressedMaxBytes} bytes, the limit for "
                    + "this topic and the node's memory; send smaller batches"),
            DecompressStatus.Unavailable => BatchRefusal.OfContent(
                ErrorCode.UnsupportedCompressionType,
                $"Codec {batch.Attributes.CodecId} is not supported here"),
            _ => throw new InvariantException($"{status} is no reason to refuse a batch"),
        };

    /// <summary>Requires exactly one whole batch of format 2, with a legal size and checksum.</summary>
    private static BatchRefusal? RefusalOfOutline(
        ReadOnlySpan<byte> records, ProduceRules rules, short apiVersion)
    {
        var frame = BatchFrame.Of(records);
        if (frame.Framing != BatchFraming.Whole)
        {
            return RefusalOf(frame.Framing, records);
        }
        var batch = new RecordBatch(records[..(int)frame.SizeBytes]);
        var rest = records[batch.SizeInBytes..];
        return RefusalOfCodec(batch, apiVersion)
            ?? RefusalOfSecond(rest)
            ?? RefusalAtAppend(batch, rules)
            ?? (rest.IsEmpty ? null : Invalid($"{rest.Length} bytes follow the record batch"));
    }

    private static BatchRefusal RefusalOf(BatchFraming framing, ReadOnlySpan<byte> records) => framing switch
    {
        BatchFraming.Partial when records.IsEmpty => Invalid("There is no record batch"),
        BatchFraming.Partial => Invalid("The record batch is cut short"),
        BatchFraming.Legacy =>
            Invalid($"Message format {records[BatchLayout.Magic]} is not supported, only format 2 is"),
        BatchFraming.LengthTooSmall => Corrupt("The batch length is below the minimum"),
        BatchFraming.MagicUnknown =>
            Corrupt($"Invalid magic {unchecked((sbyte)records[BatchLayout.Magic])} in the record batch"),
        _ => throw new InvariantException($"{framing} is no reason to refuse a batch"),
    };

    private static BatchRefusal? RefusalOfCodec(RecordBatch batch, short apiVersion) =>
        apiVersion < ZstdVersionMin && batch.Attributes.CodecId == (int)CompressionCodec.Zstd
            ? BatchRefusal.OfFraming(
                ErrorCode.UnsupportedCompressionType,
                $"Produce requests of version {apiVersion} may not use zstd")
            : null;

    /// <summary>
    /// Rejects a second batch. An incomplete one is not rejected yet, because it may result from corruption
    /// of the first batch, whose CRC is checked later.
    /// </summary>
    private static BatchRefusal? RefusalOfSecond(ReadOnlySpan<byte> rest) =>
        BatchFrame.Of(rest).Framing switch
        {
            BatchFraming.Partial => null,
            BatchFraming.Whole or BatchFraming.Legacy => Invalid("There is more than one record batch"),
            _ => Corrupt("The bytes after the record batch are not a valid batch"),
        };

    private static BatchRefusal? RefusalAtAppend(RecordBatch batch, ProduceRules rules)
    {
        if (batch.BaseOffset != 0)
        {
            return BatchRefusal.OfContent(
                ErrorCode.InvalidRecord, $"The base offset of the batch must be 0, not {batch.BaseOffset}");
        }
        if (batch.SizeInBytes > rules.MaxMessageBytes)
        {
            return BatchRefusal.OfFraming(
                ErrorCode.MessageTooLarge,
                $"The record batch has {batch.SizeInBytes} bytes, more than {rules.MaxMessageBytes}");
        }
        return batch.IsCrcValid ? null : Corrupt("The checksum of the record batch is wrong");
    }

    private static BatchRefusal Invalid(string message) =>
        BatchRefusal.OfFraming(ErrorCode.InvalidRecord, message);

    private static BatchRefusal Corrupt(string message) =>
        BatchRefusal.OfFraming(ErrorCode.CorruptMessage, message);

    /// <summary>Checks the header fields that do not depend on the records.</summary>
    private static BatchRefusal? RefusalOfHeader(RecordBatch batch, ProduceRules rules)
    {
        var flaw = FlawOfOffsets(batch, rules) ?? FlawOfAttributes(batch) ?? FlawOfProducer(batch);
        return flaw is null ? null : BatchRefusal.OfContent(ErrorCode.InvalidRecord, flaw);
    }

    private static string? FlawOfOffsets(RecordBatch batch, ProduceRules rules)
    {
        if (batch.LastOffsetDelta < 0)
        {
            return $"The last offset delta {batch.LastOffsetDelta} is negative";
        }
        if (batch.RecordsCount <= 0)
        {
            return $"Invalid count of records {batch.RecordsCount}";
        }
        return batch.LastOffsetDelta - rules.SkippedOffsets != batch.RecordsCount - 1
            ? $"The last offset delta {batch.LastOffsetDelta} does not fit {batch.RecordsCount} records"
            : null;
    }

    private static string? FlawOfAttributes(RecordBatch batch)
    {
        var attributes = batch.Attributes;
        if (attributes.IsControl)
        {
            return "Clients are not allowed to write control records";
        }
        if (attributes.HasDeleteHorizon)
        {
            return "Clients are not allowed to set a delete horizon";
        }
        return attributes.HasUnassignedBits
            ? $"Attributes {attributes.Bits:x4} have bits that are not assigned"
            : null;
    }

    /// <summary>
    /// Requires an epoch and a sequence if the batch has a producer id. Otherwise both are ignored, because
    /// clients send arbitrary values.
    /// </summary>
    private static string? FlawOfProducer(RecordBatch batch)
    {
        if (!batch.HasProducerId)
        {
            return batch.Attributes.IsTransactional ? "A transactional batch needs a producer id" : null;
        }
        if (batch.BaseSequence < 0)
        {
            return $"Invalid sequence number {batch.BaseSequence} of producer id {batch.ProducerId}";
        }
        return batch.ProducerEpoch < 0
            ? $"Invalid producer epoch {batch.ProducerEpoch} of producer id {batch.ProducerId}"
            : null;
    }

    private static BatchVerdict CheckRecords<TSource>(
        RecordBatch batch, scoped ref TSource reader, ProduceRules rules, long nowMs)
        where TSource : IRecordSource, allows ref struct
    {
        var latest = new LatestTimestamp();
        var window = TimestampWindow.Of(rules, nowMs);
        List<RecordError>? errors = null;
        var (hasTimestampError, deltaMin) = (false, 0);
        while (reader.TryRead(out var record))
        {
            var index = reader.ReadCount - 1;
            if (FlawOfForm(record, index, deltaMin, index + rules.SkippedOffsets) is { } flaw)
            {
                return Malformed(flaw);
            }
            deltaMin = record.OffsetDelta + 1;

            // Ignore the batch's timestamp type, because only the topic can select LogAppendTime.
            var timestampMs = unchecked(batch.BaseTimestamp + record.TimestampDelta);
            latest.See(timestampMs, record.OffsetDelta);
            var error = FlawOf(record, timestampMs, batch, rules, window);
            if (error != RecordFlaw.None)
            {
                hasTimestampError |= error != RecordFlaw.NullKey;
                errors ??= [];
                if (errors.Count < Limits.RecordErrorsMax)
                {
                    errors.Add(new RecordError(index, TextOf(error, timestampMs, index, window)));
                }
            }
        }
        if (reader.Fault != RecordFault.None)
        {
            return Malformed($"Record {reader.ReadCount} is malformed: {reader.Fault}");
        }
        return errors is null
            ? new BatchVerdict(FactsOf(batch, latest, rules, nowMs))
            : RefusalOf(errors, hasTimestampError);
    }

    private static string? FlawOfForm(in RecordView record, int index, int deltaMin, int deltaMax)
    {
        if (record.Attributes != 0)
        {
            return $"Record {index} has attributes {record.Attributes:x2}, none are assigned";
        }
        return record.OffsetDelta < deltaMin || record.OffsetDelta > deltaMax
            ? $"Record {index} has offset delta {record.OffsetDelta}"
            : null;
    }

    private static RecordFlaw FlawOf(
        in RecordView record, long timestampMs, RecordBatch batch, ProduceRules rules, TimestampWindow window)
    {
        if (rules.IsCompacted && record.Key.IsNull)
        {
            return RecordFlaw.NullKey;
        }
        if (rules.TimestampType == TimestampType.CreateTime && timestampMs != RecordBatch.NoTimestamp)
        {
            return window.Contains(timestampMs) ? RecordFlaw.None : RecordFlaw.TimestampOutOfRange;
        }
        return batch.Attributes.TimestampType == TimestampType.LogAppendTime
            ? RecordFlaw.TimestampTypeSet
            : RecordFlaw.None;
    }

    private static string TextOf(RecordFlaw flaw, long timestampMs, int index, TimestampWindow window) =>
        flaw switch
        {
            RecordFlaw.NullKey => "Compacted topic cannot accept message without key",
            RecordFlaw.TimestampOutOfRange =>
                $"Timestamp {timestampMs} of message with offset {index} is out of range. "
                + $"The timestamp should be within [{window.EarliestMs}, {window.LatestMs}]",
            RecordFlaw.TimestampTypeSet => "Producer should not set timestamp type to LogAppendTime",
            _ => throw new InvariantException($"{flaw} is not a flaw"),
        };

    private static BatchVerdict Malformed(string flaw) =>
        new(BatchRefusal.OfContent(ErrorCode.InvalidRecord, flaw));

    private static BatchVerdict RefusalOf(List<RecordError> errors, bool hasTimestampError)
    {
        var error = hasTimestampError ? ErrorCode.InvalidTimestamp : ErrorCode.InvalidRecord;
        var message = hasTimestampError
            ? "One or more records have been rejected due to invalid timestamp"
            : $"One or more records have been rejected, the first because: {errors[0].Message}";
        return new BatchVerdict(BatchRefusal.OfContent(error, message) with { RecordErrors = errors });
    }

    private static BatchFacts FactsOf(
        RecordBatch batch, in LatestTimestamp latest, ProduceRules rules, long nowMs)
    {
        var isAppendTime = rules.TimestampType == TimestampType.LogAppendTime;
        var codec = (CompressionCodec)batch.Attributes.CodecId;
        var maxTimestampMs = isAppendTime ? nowMs : latest.TimestampMs;
        return new BatchFacts
        {
            SizeBytes = batch.SizeInBytes,
            RecordsCount = batch.RecordsCount,
            TimestampType = rules.TimestampType,
            MaxTimestampMs = maxTimestampMs,
            MaxTimestampOffsetDelta = isAppendTime ? 0 : latest.OffsetDelta,
            Codec = codec,
            StoredCodec = rules.Codec ?? codec,
            NeedsStamp =
                batch.Attributes.TimestampType != rules.TimestampType || batch.MaxTimestamp != maxTimestampMs,
        };
    }
}

/// <summary>The reason why a well-formed record is rejected.</summary>
internal enum RecordFlaw
{
    None = 0,

    /// <summary>The record has no key, but the topic is compacted.</summary>
    NullKey,

    /// <summary>The create time is too far from the broker's clock.</summary>
    TimestampOutOfRange,

    /// <summary>
    /// The producer set LogAppendTime, and the topic uses it too or the record has no timestamp.
    /// </summary>
    TimestampTypeSet,
}

/// <summary>
/// Tracks the largest timestamp in a batch and the first record that has it. Starts at -1 (no timestamp) and
/// ignores lower values, as Kafka does.
/// </summary>
internal struct LatestTimestamp
{
    public LatestTimestamp()
    {
        TimestampMs = RecordBatch.NoTimestamp;
        OffsetDelta = -1;
    }

    public long TimestampMs { get; private set; }

    public int OffsetDelta { get; private set; }

    public void See(long timestampMs, int offsetDelta)
    {
        if (timestampMs > TimestampMs)
        {
            TimestampMs = timestampMs;
            OffsetDelta = offsetDelta;
        }
    }
}
