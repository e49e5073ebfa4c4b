using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>A node's settings for logs, and the defaults of topics.</summary>
internal sealed class LogDeclarations(SettingList list)
{
    public Setting<int> CompressionGzipLevel { get; } = list.Int("compression.gzip.level", -1)
        .Allows("1..9,-1").Dynamic()
        .Text("Level for gzip where the broker compresses: 1 is the fastest, 9 the smallest, -1 the default "
            + "of gzip.");

    public Setting<int> CompressionLz4Level { get; } = list.Int("compression.lz4.level", 9).Between(1, 17)
        .Dynamic()
        .Text("Level for lz4 where the broker compresses: 1 is the fastest, 17 the smallest.");

    public Setting<string?> CompressionType { get; } = list.String("compression.type", "producer")
        .Allows("uncompressed|zstd|lz4|snappy|gzip|producer").Dynamic()
        .Text("Codec in which records are stored. With producer they stay as the producer compressed them.");

    public Setting<int> CompressionZstdLevel { get; } = list.Int("compression.zstd.level", 3)
        .Between(-131_072, 22).Dynamic()
        .Text("Level for zstd where the broker compresses: higher is smaller and slower.");

    public Setting<long> CleanerBackoffMs { get; } = list.Long("log.cleaner.backoff.ms", 15_000).AtLeast(0)
        .Dynamic()
        .Text("How long the log cleaner waits when there is nothing to compact, in milliseconds.");

    public Setting<long> CleanerDedupeBufferSize { get; } = list
        .Long("log.cleaner.dedupe.buffer.size", 134_217_728).Dynamic()
        .Text("Memory for the keys that the log cleaner compares, in bytes, over all its threads.");

    public Setting<long> CleanerDeleteRetentionMs { get; } = list
        .Long("log.cleaner.delete.retention.ms", 86_400_000).AtLeast(0).Dynamic()
        .Text("Default of delete.retention.ms for topics.");

    public Setting<bool> CleanerEnable { get; } = list.Boolean("log.cleaner.enable", true)
        .Text("Runs the log cleaner. Without it topics with cleanup.policy=compact grow without limit.");

    public Setting<double> CleanerIoMaxBytesPerSecond { get; } = list
        .Double("log.cleaner.io.max.bytes.per.second", double.MaxValue).Dynamic()
        .Text("Most bytes a second that the log cleaner reads and writes.");

    public Setting<long> CleanerMaxCompactionLagMs { get; } = list
        .Long("log.cleaner.max.compaction.lag.ms", long.MaxValue).AtLeast(1).Dynamic()
        .Text("Default of max.compaction.lag.ms for topics.");

    public Setting<double> CleanerMinCleanableRatio { get; } = list
        .Double("log.cleaner.min.cleanable.ratio", 0.5).Between(0, 1).Dynamic()
        .Text("Default of min.cleanable.dirty.ratio for topics.");

    public Setting<long> CleanerMinCompactionLagMs { get; } = list
        .Long("log.cleaner.min.compaction.lag.ms", 0).AtLeast(0).Dynamic()
        .Text("Default of min.compaction.lag.ms for topics.");

    public Setting<int> CleanerThreads { get; } = list.Int("log.cleaner.threads", 1).AtLeast(0).Dynamic()
        .Text("The value 0 turns compaction off. Otherwise the broker compacts one log at a time.");
    public Setting<string[]> CleanupPolicy { get; } = list.List("log.cleanup.policy", "delete")
        .Allows("compact|delete|").Dynamic()
        .Text("Default of cleanup.policy for topics.");

    public Setting<long> ScrubBytesPerSecond { get; } = list.Long("log.scrub.bytes.per.second", 4_194_304)
        .AtLeast(0).Text("Rate at which a broker reads its logs to find damage. 0 turns that off.");

    public Setting<long> ScrubIntervalMs { get; } = list.Long("log.scrub.interval.ms", 604_800_000).AtLeast(1)
        .Text("Time from the start of one search for damage to the next, in milliseconds.");

    public Setting<bool> ScrubRemoteEnable { get; } = list.Boolean("log.scrub.remote.enable", true)
        .Text("Whether a broker also searches its partitions' records in the object store for damage.");

    public Setting<string[]> CordonedDirs { get; } = list.List("cordoned.log.dirs", "").Dynamic()
        .Text("Entries of log.dirs that get no new replicas, or * for all. Replicas that are there stay.");
    public Setting<string[]> Dir { get; } = list.List("log.dir", "/tmp/kafka-logs")
        .Text("Directory for the logs when log.dirs is not set.");

    public Setting<long> DirReserveBytes { get; } = list.Long("log.dir.reserve.bytes", -1).AtLeast(-1)
        .Text("Free space below which a log directory refuses records. -1 is 5 % of the disk, between 4 and "
            + "256 MiB. 0 keeps no reserve.");
    public Setting<string[]> Dirs { get; } = list.List("log.dirs")
        .Text("Directories for the logs, usually one for each disk.");

    public Setting<string?> Durability { get; } = list.String("log.durability", "fsync")
        .Allows("replicated|fsync")
        .Text("Default of durability for topics. The coordinators' topics sync as soon as any topic does.");

    public Setting<long> FlushIntervalMessages { get; } = list
        .Long("log.flush.interval.messages", long.MaxValue).AtLeast(1).Dynamic()
        .Text("Default of flush.messages for topics.");

    public Setting<long> FlushIntervalMs { get; } = list.Long("log.flush.interval.ms").Dynamic()
        .Text("Default of flush.ms for topics. Without it log.flush.scheduler.interval.ms counts.");

    public Setting<int> FlushOffsetCheckpointIntervalMs { get; } = list
        .Int("log.flush.offset.checkpoint.interval.ms", 60_000).AtLeast(0)
        .Text("Time between two writes of the recovery checkpoint, in milliseconds. After a crash only "
            + "later records are checked.");

    public Setting<long> FlushSchedulerIntervalMs { get; } = list
        .Long("log.flush.scheduler.interval.ms", long.MaxValue)
        .Text("Time between two searches for logs that have to be synced, in milliseconds.");

    public Setting<int> FlushStartOffsetCheckpointIntervalMs { get; } = list
        .Int("log.flush.start.offset.checkpoint.interval.ms", 60_000).AtLeast(0)
        .Text("Time between two writes of the start offsets of the logs, in milliseconds.");

    public Setting<int> IndexIntervalBytes { get; } = list.Int("log.index.interval.bytes", 4_096).AtLeast(0)
        .Dynamic()
        .Text("Default of index.interval.bytes for topics.");

    public Setting<int> IndexSizeMaxBytes { get; } = list.Int("log.index.size.max.bytes", 10_485_760)
        .AtLeast(4).Dynamic()
        .Text("Default of segment.index.bytes for topics.");

    public Setting<long> MessageTimestampAfterMaxMs { get; } = list
        .Long("log.message.timestamp.after.max.ms", 3_600_000).AtLeast(0).Dynamic()
        .Text("Default of message.timestamp.after.max.ms for topics.");

    public Setting<long> MessageTimestampBeforeMaxMs { get; } = list
        .Long("log.message.timestamp.before.max.ms", long.MaxValue).AtLeast(0).Dynamic()
        .Text("Default of message.timestamp.before.max.ms for topics.");

    public Setting<string?> MessageTimestampType { get; } = list
        .String("log.message.timestamp.type", "CreateTime").Allows("CreateTime|LogAppendTime").Dynamic()
        .Text("Default of message.timestamp.type for topics.");

    public Setting<bool> Preallocate { get; } = list.Boolean("log.preallocate", false).Dynamic()
        .Text("Default of preallocate for topics.");

    public Setting<long> RetentionBytes { get; } = list.Long("log.retention.bytes", -1).Dynamic()
        .Text("Default of retention.bytes for topics.");

    public Setting<long> RetentionCheckIntervalMs { get; } = list
        .Long("log.retention.check.interval.ms", 300_000).AtLeast(1)
        .Text("Time between two searches for segments to delete, in milliseconds.");

    public Setting<int> RetentionHours { get; } = list.Int("log.retention.hours", 168)
        .Text("Default of retention.ms for topics, in hours. log.retention.minutes and log.retention.ms "
            + "come first.");

    public Setting<int> RetentionMinutes { get; } = list.Int("log.retention.minutes")
        .Text("Default of retention.ms for topics, in minutes. log.retention.ms comes first.");

    public Setting<long> RetentionMs { get; } = list.Long("log.retention.ms").Dynamic()
        .Text("Default of retention.ms for topics.");

    public Setting<bool> RetentionTimestampOnly { get; } = list
        .Boolean("log.retention.timestamp.only", false).Dynamic()
        .Text("Lets retention by time look only at the records' timestamps, as in Kafka. Otherwise it also "
            + "keeps records for retention.ms after they were written.");

    public Setting<int> RollHours { get; } = list.Int("log.roll.hours", 168).AtLeast(1)
        .Text("Default of segment.ms for topics, in hours. log.roll.ms comes first.");

    public Setting<int> RollJitterHours { get; } = list.Int("log.roll.jitter.hours", 0).AtLeast(0)
        .Text("Default of segment.jitter.ms for topics, in hours. log.roll.jitter.ms comes first.");

    public Setting<long> RollJitterMs { get; } = list.Long("log.roll.jitter.ms").Dynamic()
        .Text("Default of segment.jitter.ms for topics.");

    public Setting<long> RollMs { get; } = list.Long("log.roll.ms").Dynamic()
        .Text("Default of segment.ms for topics.");

    public Setting<int> SegmentBytes { get; } = list.Int("log.segment.bytes", 1_073_741_824)
        .AtLeast(1_048_576).Dynamic()
        .Text("Default of segment.bytes for topics.");

    public Setting<long> SegmentDeleteDelayMs { get; } = list.Long("log.segment.delete.delay.ms", 60_000)
        .AtLeast(0).Dynamic()
        .Text("Default of file.delete.delay.ms for topics.");

    public Setting<int> MessageMaxBytes { get; } = list.Int("message.max.bytes", 1_048_588).AtLeast(0)
        .Dynamic()
        .Text("Default of max.message.bytes for topics.");

    public Setting<int> ProducerIdExpirationMs { get; } = list.Int("producer.id.expiration.ms", 86_400_000)
        .AtLeast(1).Dynamic()
        .Text("How long a partition remembers an idempotent producer that is idle, in milliseconds.");

    public Setting<int> ProducerIdRetryWindowMs { get; } = list
        .Int("producer.id.retry.window.ms", Limits.ProducerRetryWindowMs).AtLeast(1).Dynamic()
        .Text("How long even a broker with too many producers remembers an idle one, in milliseconds. Keep "
            + "it above the delivery.timeout.ms of all clients.");
}
