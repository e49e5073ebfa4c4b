using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>Bugs in the demotion of sick brokers, and in the search for damage and its repair.</summary>
internal static class PlantedSicknessBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A demoted broker returns with its first good report.
        new("demotion-flaps", ["C10"], [
            new(
                "engine/Node/Controller/Brokers/SickBrokers.cs",
                "now.MsSince(known.SickAt) >= known.WaitMs",
                "!isSick"),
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
