using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Plans;
using Xunit;

namespace Testbed.Tests.Planted;

/// <summary>
/// The bugs that the simulator must find in a single broker. Each occurred in a real product or represents a
/// family of such bugs.
/// </summary>
internal static class PlantedBugs
{
    private const string LogWriter = "engine/Log/Writing/LogWriter.cs";
    private const string SharedSyncs = "engine/Log/Syncing/SharedSyncs.cs";
    private const string NoSync = "var synced = await _disk.SyncTogether([], []);";
    private const string TopicSettings = "engine/Node/Settings/TopicSettings.cs";

    /// <summary>A sweep needs too many seeds to find an undone fix again.</summary>
    public static TheoryData<string> SearchedNames => NamesOf([.. OfBroker, .. OfCluster]);

    /// <summary><see cref="OrderOnlyTests"/> replays its own bugs, which saves their compilations.</summary>
    public static TheoryData<string> BrokerNames => NamesOf(OfBroker.Concat(UndoneFixes.All)
        .ExceptBy(PlantedOrderBugs.All.Select(static it => it.Name), static it => it.Name));

    public static TheoryData<string> ClusterNames => NamesOf(OfCluster);

    public static IReadOnlyList<PlantedBug> All => [.. OfBroker, .. OfCluster, .. UndoneFixes.All];

    private static IReadOnlyList<PlantedBug> OfCluster =>
    [
        .. PlantedQuorumBugs.All, .. PlantedReplicationBugs.All, .. PlantedGroupBugs.All,
        .. PlantedCoordinatorBugs.All, .. PlantedStreamsBugs.All, .. PlantedShareBugs.All,
        .. PlantedTierBugs.All, .. PlantedHistoryBugs.All, .. PlantedLimitBugs.All,
        .. PlantedWaitBugs.All,
        .. PlantedTransactionBugs.All, .. PlantedSecurityBugs.All, .. PlantedRequestBugs.All,
        .. PlantedShardBugs.All, .. PlantedRegistryBugs.All,
        .. PlantedStrictBugs.All, .. PlantedAdminBugs.All, .. PlantedOperatorBugs.All,
        .. PlantedTrackerBugs.All,
        .. PlantedProcedureBugs.All,
        .. PlantedBackupBugs.All, .. PlantedSicknessBugs.All,
    ];

    private static IReadOnlyList<PlantedBug> OfBroker { get; } =
    [
        // The broker acknowledges records as synced while they are only in the page cache.
        new("sync-removed", ["S1", "F1"], [
            new(SharedSyncs, "var synced = await _disk.SyncTogether(_segments, []);", NoSync),
        ]),

        // The leader commits what it has written, and its sync follows.
        new("acknowledged-before-sync", ["S1", "F1"], [
            new(
                "engine/Log/PartitionLog.cs",
                "if (isSynced || !Settings.SyncBeforeAcknowledge)",
                "if (end > Offset.Zero)"),
        ]),

        // The journal gets the copies of a round, but its sync is left out.
        new("journal-not-synced", ["S1", "F1"], [
            new(
                "engine/Log/Syncing/SyncJournal.cs",
                "SyncTogether([_file!], segments)",
                "SyncTogether([], segments)"),
        ]),

        // A full journal is emptied after a sync of only those logs that have new writes.
        new("journal-emptied-early", ["S1"], [
            new(SharedSyncs, "_journaled.ForEach(static log => log.Request());", ""),
        ]),

        // A start does not put the copies of the journal back.
        new("journal-not-replayed", ["S1"], [
            new("engine/Log/Syncing/JournalReplay.cs", "return !hasOther;", "return hasOther;"),
        ]),

        // The last of several partitions that share a sync is left out of it.
        new("shared-sync-misses-a-partition", ["S1", "F1"], [
            new(
                SharedSyncs,
                "shard.Trace.Mark(\"sync-shared\");",
                "_segments.RemoveAt(_segments.Count - 1);"),
        ]),

        // A sync counts for the batches that were written while it ran.
        new("sync-covers-later-writes", ["S1", "F1"], [
            new("engine/Log/Syncing/LogSyncer.cs", "log.OnSynced(end);", "log.OnSynced(log.WrittenEnd);"),
        ]),

        // The broker accepts and describes flush.messages, but does not apply it.
        new("flush-messages-ignored", ["S1", "F1", "S10"], [
            new(TopicSettings, "FlushMessages = Get(Setting.Topic.FlushMessages),", ""),
            new(TopicSettings, "|| Get(Setting.Topic.FlushMessages) == 1", ""),
        ]),

        // The write that reaches flush.messages is acknowledged before it is synced.
        new("flush-limit-passed", ["S10"], [
            new(
                LogWriter,
                ">= store.Settings.FlushMessages",
                "- (store.Settings.SyncsAlone ? 0 : 1) >= store.Settings.FlushMessages"),
        ]),

        // The flush.ms timer fires, but the log is not synced until the next segment roll.
        new("flush-time-forgotten", ["S10"], [
            new("engine/Log/Writing/FlushTimer.cs", "sync();", "_ = sync;"),
        ]),

        // The recovery point passes records whose leader epochs are in memory only.
        new("epochs-after-recovery-point", ["S12"], [
            new(
                "engine/Log/Writing/LogWriter.cs",
                "return status == IoStatus.Ok ? await epochs.Save(checkpoint.At) : status;",
                "_ = epochs;\n        return status;"),
        ]),

        // Retention deletes segments out of order, so a power cut leaves a gap in the log.
        new("segments-deleted-out-of-order", ["S14"], [
            new(
                "engine/Log/Deleting/LogRetention.cs",
                "var baseOffset = _store.Segments[0].BaseOffset;\n        _store.RemoveRange(0, 1);",
                "var baseOffset = _store.Segments[1].BaseOffset;\n        _store.RemoveRange(1, 1);"),
        ]),

        // The log retries a failed sync, and the kernel falsely reports success (fsyncgate, KAFKA-10778).
        new("failed-sync-retried", ["S4", "S1"], [
            new(
                SharedSyncs,
                "var synced = await _disk.SyncTogether(_segments, []);",
                "var synced = await _disk.SyncTogether(_segments, []);\n"
                    + "        synced = synced.IsOk ? synced : await _disk.SyncTogether(_segments, []);"),
        ]),

        // Recovery trusts the length of a batch and ignores its checksum.
        new("torn-tail-accepted", ["L2", "F6"], [
            new(
                "engine/Log/Batches/BatchCheck.cs",
                "if (size > bytes.Length || !HasRightCrc(bytes, size))",
                "if (size > bytes.Length)"),
        ]),

        // The producer snapshot of a segment roll includes the first batch after the roll (KAFKA-6683).
        new("producer-state-before-append", ["T2", "duplicate"], [
            new(
                "engine/Log/PartitionLog.cs",
                "var checkpoint = _roller.Before(EndOffset, stored.Span, Settings);",
                "var ended = Producers.OnAppended(stored, batch.Span, _shard.Now);\n"
                    + "        var checkpoint = _roller.Before(EndOffset, stored.Span, Settings);"),
            new(
                "engine/Log/PartitionLog.cs",
                "        var ended = Producers.OnAppended(stored, batch.Span, _shard.Now);\n"
                    + "        Producers.Pack(",
                "        Producers.Pack("),
        ]),

        // The log trusts the position in an index entry without checking the batch there.
        new("index-trusted", ["F3"], [
            new(
                "engine/Log/Reading/LogReader.cs",
                "if (walker.Position == near.Position && isEntry && peeked?.EndOffset != near.Offset + 1)",
                "if (isEntry && written < 0)"),
            new(
                "engine/Log/Recovery/SegmentStart.cs",
                "if (batch is not { } found\n"
                    + "            || found.EndOffset != entry.Offset + 1\n"
                    + "            || found.BaseOffset <= segment.BaseOffset)",
                "if (batch is not { } found)"),
        ]),

        // The broker acknowledges a batch before its write has completed.
        new("early-acknowledgement", ["S1", "I6"], [
            new(
                "engine/Node/Replication/PartitionWaits.cs",
                "if ((isCommitted ? partition.HighWatermark : partition.Log.WrittenEnd) < end)",
                "if (partition.Log.EndOffset < end)"),
        ]),

        // Consumers receive records that are written but not yet synced.
        new("read-above-bound", ["F1"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "part.HighWatermark = partition.HighWatermark.Value;",
                "part.HighWatermark = partition.Log.WrittenEnd.Value;"),
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "partition.LastStableOffset\n        : partition.HighWatermark;",
                "partition.LastStableOffset\n        : partition.Log.WrittenEnd;"),
        ]),

        // A fetch recomputes its upper bound after it has set the response's high watermark (KAFKA-9807).
        new("bound-read-twice", ["F1"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "var slice = await log.Read(from, part.Bound, limit, ",
                "(await log.Read(from, part.Bound, limit, atLeastOne: true)).Release();\n"
                    + "            var bound = Bound(part.Partition!);\n"
                    + "            var slice = await log.Read(from, bound, limit, "),
        ]),

        // The rename of the leader epoch checkpoint is not synced, so a power cut undoes it (KAFKA-3968,
        // KAFKA-16541).
        new("epochs-without-directory-sync", ["S5"], [
            new(
                "sim/World/Disk/RenameOperation.cs",
                "if (status == IoStatus.Ok && !Disk.IsSyncLying)",
                "if (status == IoStatus.Ok && !to.EndsWith(\"leader-epoch-checkpoint\"))"),
        ]),

        // The broker serves batches without checking them for corruption.
        new("rot-served", ["L2"], [
            new(
                "engine/Log/Reading/SliceCheck.cs",
                "if (!BatchCheck.IsBatch(bytes.Span))",
                "if (bytes.IsEmpty)"),
        ]) { Mode = SearchMode.Damage },

        // The broker responds to DeleteRecords while the new log start offset is only in memory.
        new("deletion-not-kept", ["R2"], [
            new(
                "engine/Node/Requests/Admin/DeleteRecordsHandler.cs",
                "!await partitions.KeepLogStart(partition)",
                "partitions is null"),
        ]),

        // Compaction removes a tombstone as soon as it has a delete horizon, before the horizon has passed.
        new("tombstones-early", ["P4", "compacted-value"], [
            new("engine/Log/Cleaning/RemovalRule.cs", "horizonMs <= NowMs", "horizonMs > 0"),
        ]),

        // ListOffsets returns the log end offset as the latest offset, instead of the high watermark.
        new("latest-uncommitted", ["F8"], [
            new(
                "engine/Node/Requests/Reading/ListOffsetsHandler.cs",
                "partition!.HighWatermark;",
                "partition!.Log.EndOffset;"),
        ]),

        // Retention deletes a segment even if the remaining log is then smaller than retention.bytes.
        new("retention-of-one-segment-more", ["R1"], [
            new(
                "engine/Log/Deleting/Retention.cs",
                "remainingBytes - segment.SizeBytes >= rule.RetentionBytes",
                "remainingBytes >= rule.RetentionBytes"),
        ]),

        // A lookup by timestamp also finds records below the log start offset.
        new("deleted-found-by-time", ["F8"], [
            new(
                "engine/Log/PartitionLog.cs",
                ".First(timestampMs, StartOffset, bound);",
                ".First(timestampMs, _store.Segments[0].BaseOffset, bound);"),
        ]),

        // A batch above the consumer's fetch size is never sent, and blocks all later batches (KIP-74).
        new("large-batch-withheld", ["V2"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "atLeastOne: bytes == 0",
                "atLeastOne: false"),
        ]),

        // A fetch session removes a different partition from the one that the client asked it to forget.
        new("session-loses-partition", ["V2"], [
            new(
                "engine/Node/Requests/Fetching/FetchSession.cs",
                "node.Value.IsForgotten = true;\n            _order.Remove(node);",
                "node.Value.IsForgotten = true;\n            _order.RemoveFirst();"),
        ]),

        // The broker serves requests that have the wrong leader epoch (KAFKA-7395).
        new("epoch-not-fenced", ["F4"], [
            new(
                "engine/Node/Replication/PartitionChecks.cs",
                "clientEpoch < 0 || clientEpoch == partition.Epoch.Value",
                "clientEpoch <= int.MaxValue"),
        ]),

        // A node rejects its own log directory as that of another node.
        new("directory-disowned", ["V1"], [
            new(
                "engine/Node/Boot/DirectoryIdentity.cs",
                "meta.NodeId != settings.NodeId",
                "meta.NodeId == settings.NodeId"),
        ]),

        // DeleteTopics reports success, but the topic remains.
        new("topic-not-deleted", ["deleted-topic"], [
            new(
                "engine/Node/Requests/Admin/TopicsDeleted.cs",
                "draft.Add(new RemoveTopicRecord { TopicId = topic.Id });",
                "topic = topic!;"),
        ]),

        // Compaction keeps the newest record of each key, but changes its timestamp.
        new("time-lost-by-compaction", ["P1"], [
            new(
                "engine/Log/Cleaning/BatchFilter.cs",
                "record.OffsetDelta, batch.TimestampOf(record), record)",
                "record.OffsetDelta, batch.TimestampOf(record) + 1, record)"),
        ]),

        // Compaction ignores min.compaction.lag.ms.
        new("young-records-cleaned", ["P3"], [
            new(
                "engine/Log/Cleaning/LogCompaction.cs",
                "MinLagMs = _log.Settings.MinCompactionLagMs,",
                "MinLagMs = 0,"),
        ]),

        // Recovery treats a flipped bit as a torn write and truncates all synced data after it (NATS #7549).
        new("damage-cut-off", ["S2"], [
            new(
                "engine/Log/Recovery/LogTail.cs",
                "case TailVerdict.Damaged:",
                "case (TailVerdict)(-1):"),
        ]) { Mode = SearchMode.Damage },

        // A waiting fetch completes at its timeout, not when records arrive.
        new("waiting-fetch-forgotten", ["V2"], [
            new(
                "engine/Node/Replication/PartitionWaits.cs",
                "        Tell(_readers, addedBytes);\n",
                "        _ = addedBytes;\n"),
        ]),

        // A producer may have five batches in flight, but the broker deduplicates only the last four.
        new("four-known-batches", ["T1"], [
            new("engine/Log/Producers/ProducerState.cs", "_count < WindowBatches", "_count < 4"),
        ]),

        .. PlantedDirectoryBugs.All,
        .. PlantedLogBugs.All,
        .. PlantedOrderBugs.All,
    ];

    public static PlantedBug Find(string name) => All.First(bug => bug.Name == name);

    public static TheoryData<string> NamesOf(IEnumerable<PlantedBug> bugs) =>
        [.. bugs.Select(static bug => bug.Name)];
}
