using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire.Records;

namespace Testbed.Node.Settings;

/// <summary>
/// A topic's effective settings: its overrides, else the broker's values, else Kafka's defaults. Settings
/// needed for every request are parsed once, in the constructor.
/// </summary>
public sealed class TopicSettings
{
    private readonly IReadOnlyDictionary<string, string> _own;
    private readonly SettingValues _node;

    public TopicSettings(IReadOnlyDictionary<string, string> own, SettingValues node)
        : this(own, node, MemoryBudget.Ample)
    {
    }

    internal TopicSettings(IReadOnlyDictionary<string, string> own, SettingValues node, MemoryBudget memory)
    {
        _own = own;
        _node = node;
        MinInSyncReplicas = (int)Number("min.insync.replicas");
        IsCompacted = Value("cleanup.policy").Split(',').Any(static policy => policy.Trim() == "compact");
        IsDeleted = Value("cleanup.policy").Split(',').Any(static policy => policy.Trim() == "delete");
        ThrottledLeaders = new ThrottledReplicas(Value(TopicSettingTable.ThrottledLeaders));
        ThrottledFollowers = new ThrottledReplicas(Value(TopicSettingTable.ThrottledFollowers));
        Log = ReadLogSettings();
        Produce = ReadProduceRules(memory);
    }

    public LogSettings Log { get; }

    /// <summary>The rules for validating and compressing produced batches.</summary>
    public ProduceRules Produce { get; }

    public int MinInSyncReplicas { get; }

    /// <summary>True if cleanup.policy includes compact, so every record needs a key.</summary>
    public bool IsCompacted { get; }

    /// <summary>True if cleanup.policy includes delete, so DeleteRecords is allowed.</summary>
    public bool IsDeleted { get; }

    /// <summary>The replicas that, as leaders, throttle the fetches of out-of-sync followers.</summary>
    public ThrottledReplicas ThrottledLeaders { get; }

    /// <summary>The replicas that throttle their own fetches while they are out of sync.</summary>
    public ThrottledReplicas ThrottledFollowers { get; }

    /// <summary>Validates a topic override. Returns an error message, or null if it is valid.</summary>
    public static string? Problem(string name, string? value)
    {
        if (!TopicSettingTable.Table.TryGet(name, out var definition))
        {
            var nearest = TopicSettingTable.Table.Nearest(name);
            return $"Unknown topic config name: {name}"
                + (nearest is null ? "" : $"; did you mean {nearest}?");
        }
        return value is null
            ? $"Null value not supported for topic configs: {name}"
            : definition.Problem(value) ?? TopicSettingRules.Problem(name, value);
    }

    /// <summary>Whether these settings were made from the same immutable objects.</summary>
    internal bool IsOf(IReadOnlyDictionary<string, string> own, SettingValues node) =>
        ReferenceEquals(own, _own) && ReferenceEquals(node, _node);

    /// <summary>Returns the effective value, which exists for every topic setting.</summary>
    public string Value(string name)
    {
        if (_own.TryGetValue(name, out var own))
        {
            return own.Trim();
        }
        foreach (var synonym in TopicSettingTable.SynonymsOf(name))
        {
            if (_node.IsGiven(synonym.BrokerSetting))
            {
                return synonym.Convert(_node.Text(synonym.BrokerSetting)!);
            }
        }
        var isKnown = TopicSettingTable.Table.TryGet(name, out var definition);
        Invariant.Assert(isKnown && definition.Default is not null);
        return definition.Default;
    }

    private LogSettings ReadLogSettings() => new(
        SegmentBytes: (int)Number("segment.bytes"),
        IndexIntervalBytes: (int)Number("index.interval.bytes"),
        SyncBeforeAcknowledge: Value(TopicSettingTable.Durability) == "fsync"
            || Number("flush.messages") == 1)
    {
        FlushMessages = Number("flush.messages"),
        FlushMs = FlushMs(),
        ProducerExpirationMs = _node.Int("producer.id.expiration.ms"),
        SegmentMs = SegmentMs(),
        SegmentJitterMs = Duration("segment.jitter.ms"),
        SegmentIndexBytes = (int)Number("segment.index.bytes"),
        IsPreallocated = Value("preallocate").Equals("true", StringComparison.OrdinalIgnoreCase),
        IsCompacted = IsCompacted,
        IsDeleted = IsDeleted,
        RetentionMs = Duration("retention.ms"),
        RetentionBytes = Number("retention.bytes"),
        MinCompactionLagMs = Duration("min.compaction.lag.ms"),
        MaxCompactionLagMs = Duration("max.compaction.lag.ms"),
        MinDirtyPerMillion = (int)(1_000_000 * decimal.Parse(
            Value("min.cleanable.dirty.ratio"), NumberStyles.Float, CultureInfo.InvariantCulture)),
        DeleteRetentionMs = Duration("delete.retention.ms"),
        FileDeleteDelayMs = Duration("file.delete.delay.ms"),
    };

    /// <summary>
    /// Kafka checks for logs to flush only every log.flush.scheduler.interval.ms. Here each log has its own
    /// timer, so that setting, if configured, is a lower bound for flush.ms.
    /// </summary>
    private long FlushMs()
    {
        const string Interval = "log.flush.scheduler.interval.ms";
        var flushMs = Number("flush.ms");
        return _node.IsGiven(Interval) ? long.Max(flushMs, _node.Long(Interval)) : flushMs;
    }

    /// <summary>
    /// Caps segment.ms at max.compaction.lag.ms for compacted topics, because the active segment is never
    /// compacted (KIP-354).
    /// </summary>
    private long SegmentMs()
    {
        var segmentMs = Duration("segment.ms");
        return IsCompacted ? long.Min(segmentMs, Duration("max.compaction.lag.ms")) : segmentMs;
    }

    private ProduceRules ReadProduceRules(MemoryBudget memory)
    {
        var codec = Value("compression.type") switch
        {
            "uncompressed" => CompressionCodec.None,
            "gzip" => CompressionCodec.Gzip,
            "snappy" => CompressionCodec.Snappy,
            "lz4" => CompressionCodec.Lz4,
            "zstd" => CompressionCodec.Zstd,
            _ => (CompressionCodec?)null,
        };
        var hasLevel = codec is CompressionCodec.Gzip or CompressionCodec.Lz4 or CompressionCodec.Zstd;
        return new ProduceRules
        {
            MaxMessageBytes = (int)Number("max.message.bytes"),
            TimestampType = Value("message.timestamp.type") == "LogAppendTime"
                ? TimestampType.LogAppendTime
                : TimestampType.CreateTime,
            TimestampBeforeMaxMs = Number("message.timestamp.before.max.ms"),
            TimestampAfterMaxMs = Number("message.timestamp.after.max.ms"),
            IsCompacted = IsCompacted,
            UncompressedMaxBytes = IsCompacted ? memory.CompactedBatchBytes : memory.StreamedBatchBytes,
            UnpackedAtOnceMaxBytes = int.Min(Limits.UncompressedMaxBytes, memory.WholeBatchBytes),
            Codec = codec,
            CompressionLevel = hasLevel
                ? (int)Number($"compression.{Value("compression.type")}.level")
                : null,
        };
    }

    private long Duration(string name) => SettingValues.DurationOf(Value(name));

    public long Number(string name) => long.Parse(Value(name), CultureInfo.InvariantCulture);
}
