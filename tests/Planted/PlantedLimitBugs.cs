using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that miss a limit, a retention or a wait on either side, and lose no record.</summary>
internal static class PlantedLimitBugs
{
    private const string Fetching = "engine/Node/Requests/Fetching/";
    private const string Handler = Fetching + "FetchHandler.cs";
    private const string Produce = "engine/Node/Requests/Producing/PendingProduce.cs";
    private const string Schedule = "engine/Node/Metadata/SnapshotSchedule.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // Any new record ends the wait of a fetch.
        new("fetch-ends-below-min-bytes", ["too-early"], [
            new(Handler, "_bytes += addedBytes;", "_bytes += addedBytes; Wake(_reading.IsReplica);"),
        ]),

        // A waiting fetch forgets the bytes that it has found before.
        new("min-bytes-not-summed", ["too-late"], [
            new(Handler, "_bytes += addedBytes;", "_bytes = addedBytes;"),
        ]),

        // An idle follower gets the result of its first read, although the leader has a new epoch.
        new("idle-fetch-outlasts-its-epoch", ["C11"], [
            new(Handler, " && part.IsOfCurrentEpoch", ""),
        ]) { Replicas = 3 },

        // Each partition may exceed the limit of the response with its first batch.
        new("each-partition-gets-a-batch", ["fetch-size"], [
            new(Fetching + "FetchReading.cs", "atLeastOne: bytes == 0", "atLeastOne: true"),
        ]),

        // A follower uses its limit for a partition as that of the response.
        new("follower-asks-for-too-little", ["fetch-size"], [
            new(
                "engine/Node/Followers/ReplicaFetcher.cs",
                "MaxBytes = int.Max(1, _bytesMax),",
                "MaxBytes = node.Settings.Values.Get(Setting.Replica.FetchMaxBytes),"),
        ]) { Replicas = 3 },

        // A share fetch has no size limit.
        new("share-fetch-ignores-max-bytes", ["fetch-size"], [
            new(
                "engine/Node/Requests/Shares/ShareFetchRun.cs",
                "_bytesMax - bytes, bytes == 0",
                "1 << 20, bytes == 0"),
        ]),

        // A full cache evicts a session that is in use.
        new("busy-session-evicted", ["session-slots"], [
            new(Fetching + "FetchSessions.cs", " || now.MsSince(oldest.LastUsed) < Knobs.IdleSessionMs", ""),
        ]),

        // A follower gets no session while consumers hold all slots.
        new("follower-without-session", ["session-slots"], [
            new(Fetching + "FetchSessions.cs", "isForFollower ? consumer : null", "null"),
        ]) { Replicas = 3 },

        // A crowded partition forgets a producer that may still retry.
        new("producer-forgotten-within-window", ["producer-state", "duplicate"], [
            new(
                "engine/Node/Serving/Bounds/IdleProducers.cs",
                "partition.Log.Settings.ProducerRetryWindowMs;",
                "0;"),
        ]),

        // A packed producer keeps only its last batch.
        new("packed-producer-loses-batches", ["producer-state", "duplicate"], [
            new(
                "engine/Log/Producers/PackedState.cs",
                "var i = 0;",
                "var i = int.Max(0, state.BatchCount - 1);"),
        ]),

        // The time in which a fetch waits counts as idle time of its connection.
        new("waiting-connection-counts-as-idle", ["too-early"], [
            new(
                "engine/Node/Serving/ServerConnection.cs",
                "LastActive = _shard.Now;    // a fetch",
                "// a fetch"),
        ]),

        // A Produce request waits only as long as the write of the leader may take.
        new("produce-times-out-early", ["too-early"], [
            new(Produce, "Math.Max(WriteMs, timeoutMs)", "WriteMs"),
        ]) { Replicas = 3 },

        // A Produce request waits for its followers without a limit.
        new("produce-never-times-out", ["too-late"], [
            new(Produce, "Math.Max(WriteMs, timeoutMs)", "int.MaxValue"),
        ]) { Replicas = 3 },

        // The leader of the quorum hardly lets an idle fetch wait.
        new("quorum-fetch-ends-early", ["too-early"], [
            new(
                "engine/Node/Quorum/Raft/Roles/Leader.cs",
                "0, _replica.Timeouts.FetchWaitMs)",
                "0, _replica.Timeouts.RetryBackoffMs)"),
        ]) { Replicas = 3 },

        // With replica.fetch.response.max.bytes=0, no fetch of a follower waits.
        new("idle-follower-spins", ["busy-loop"], [
            new("engine/Node/Followers/ReplicaFetcher.cs", "int.Max(1, _bytesMax)", "_bytesMax"),
        ]) { Replicas = 3 },

        // A follower fetches without waiting in the last millisecond of another partition's backoff.
        new("backoff-ends-in-a-spin", ["busy-loop"], [
            new("engine/Node/Followers/ReplicaFetcher.cs", "int.Max(1, (int)Next", "int.Max(0, (int)Next"),
        ]) { Replicas = 3 },

        // After its first snapshot, a node takes one for each batch.
        new("snapshot-for-each-batch", ["too-early"], [
            new(Schedule, ">= _bytesMax;", ">= (_bytesBefore > 0 ? 1 : _bytesMax);"),
        ]),

        // The distance between snapshots grows with each one.
        new("snapshots-grow-rare", ["too-late"], [
            new(
                Schedule,
                "_bytesBefore = _quorum.CommittedBytes;",
                "_bytesBefore += 2 * _quorum.CommittedBytes;"),
        ]),

        // Old snapshots of the metadata are never deleted.
        new("old-snapshots-stay", ["too-late"], [
            new("engine/Node/Quorum/Storage/SnapshotKeeper.cs", "await store.DeleteBelow(start);", ""),
        ]),

        // A segment rolls at half of segment.ms.
        new("segment-rolls-early", ["settings"], [
            new(
                "engine/Log/Writing/SegmentRoller.cs",
                "settings.SegmentMs - _jitterMs",
                "settings.SegmentMs / 2"),
        ]),

        // Compaction never removes a tombstone.
        new("tombstones-stay-for-good", ["compaction"], [
            new(
                "engine/Log/Cleaning/RecordRetention.cs",
                "record.HasValue || !rule.MayRemove(record.Offset, record.DeleteHorizonMs)",
                "true"),
        ]),

        // Retention never deletes a remote segment.
        new("remote-retention-skipped", ["tier-tidy"], [
            new(
                "engine/Node/Tiers/TierUpkeep.cs",
                "Retained(local, log.Settings)",
                "Retained(local, log.Settings with { IsDeleted = false })"),
        ]),

        // An idle partition keeps its active segment beyond local.retention.ms.
        new("idle-segment-stays-local", ["tier-tidy"], [
            new("engine/Log/Tiers/LocalTier.cs", "Retention.Decide([active], rule).RollsActive", "false"),
        ]),
    ];
}
