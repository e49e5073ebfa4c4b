using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>Bugs in the demotion of sick brokers, and in the search for damage and its repair.</summary>
internal static class PlantedSicknessBugs
{
    private const string SickBrokers = "engine/Node/Controller/Brokers/SickBrokers.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A demoted broker returns with its first good report.
        new("demotion-flaps", ["C10"], [
            new(SickBrokers, "now.MsSince(known.SickAt) >= known.WaitMs", "!isSick"),
        ]) { Replicas = 3 },

        // A follower's fetch that waits for records counts as a delay of that follower.
        new("idle-follower-demoted", ["E4"], [
            new("engine/Node/Replication/FollowerDelays.cs", "follower.AnsweredAt = null;", ""),
            new(
                "engine/Node/Replication/FollowerDelays.cs",
                "(follower.AnsweredAt, follower.Bytes) = (shard.Now, bytes);",
                "(follower.AnsweredAt, follower.Bytes) = (follower.AnsweredAt ?? shard.Now, bytes);"),
        ]) { Replicas = 3 },

        // The leaders keep a demoted follower in sync, so writes go on waiting for it.
        new("demoted-follower-stays", ["V11"], [
            new("engine/Node/Placement/SicknessWatch.cs", "_judgesPeers ? _demoted : []", "[]"),
        ]) { Replicas = 3 },

        // A disk that takes 300 ms keeps its partitions, because another one takes 20 ms.
        new("mild-slowness-shields-a-sick-broker", ["V11"], [
            new(SickBrokers, "Ratio = 5;", "Ratio = 1_000_000;"),
        ]) { Replicas = 3 },

        // Only one broker is demoted, whatever the size of the cluster.
        new("one-sick-broker-at-most", ["V11"], [
            new(SickBrokers, "if (2 * (demoted.Count + 1) >", "if (demoted.Count > 0 || 2 >"),
        ]) { Replicas = 3 },

        // A slow broker is demoted although it shares no partition.
        new("broker-without-partitions-demoted", ["C10"], [
            new(SickBrokers, "return partners.Count > 0", "return partners.Count >= 0"),
        ]) { Replicas = 3 },

        // Recovery takes a damaged or missing journal for one that has ended.
        new("damaged-journal-is-believed", ["V15"], [
            new(
                "engine/Log/Syncing/JournalReplay.cs",
                "if ((isDamaged ? SyncJournal.FileName : _shortSegment) is { } damaged)",
                "if ((isDamaged ? null : _shortSegment) is { } damaged && bytes is null)"),
        ]),

        // A flipped bit raises a log start offset, and recovery believes it.
        new("damaged-log-start-is-believed", ["V15"], [
            new(
                "engine/Log/Checkpoints/OffsetCheckpoint.cs",
                "&& lines[index] == ChecksumLine(number, entries)",
                ""),
        ]),

        // A follower truncates acknowledged records without keeping them aside.
        new("truncated-records-are-not-kept", ["V16"], [
            new("engine/Node/Followers/FollowedPartition.cs", "await Log.Dropped.Keep(diverged!.Value);", ""),
        ]) { Replicas = 3 },

        // A repair trusts another replica's bytes, although they are damaged too.
        new("repair-from-bad-copy", ["L2"], [
            new(
                "engine/Log/Repairing/SegmentRepair.cs",
                "!IsUnchanged || !BatchCheck.IsBatch(bytes.Span)",
                "!IsUnchanged || bytes.IsEmpty"),
        ]) { Replicas = 3 },

        // Replicas compare only the offsets and epochs of their batches.
        new("digest-without-checksum", ["V12"], [
            new("engine/Log/Reading/BatchDigest.cs", "batch.Crc);", "0);"),
        ]) { Replicas = 3 },

        // A comparison misses a record that compaction has rightly removed.
        new("compaction-taken-for-loss", ["L5"], [
            new("engine/Node/Repairs/RecordDifferences.cs", "_suspects.Remove(key);", ""),
        ]) { Replicas = 3 },
    ];
}
