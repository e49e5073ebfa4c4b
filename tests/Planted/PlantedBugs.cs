using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Plans;
using Xunit;

namespace Testbed.Tests.Planted;

/// <summary>
/// The bugs that a simulator must find in a single broker. Each has stood in some product, or stands for a
/// family of such.
/// </summary>
internal static class PlantedBugs
{
    private const string LogWriter = "engine/Log/Writing/LogWriter.cs";
    private const string TopicSettings = "engine/Node/Settings/TopicSettings.cs";

    public static TheoryData<string> Names => NamesOf([.. OfBroker, .. OfCluster]);

    public static TheoryData<string> BrokerNames => NamesOf(OfBroker);

    public static TheoryData<string> ClusterNames => NamesOf(OfCluster);

    private static IReadOnlyList<PlantedBug> OfCluster =>
        [.. PlantedQuorumBugs.All, .. PlantedReplicationBugs.All, .. PlantedGroupBugs.All];

    private static IReadOnlyList<PlantedBug> OfBroker { get; } =
    [
        // Acknowledged as synced, and only in the page cache.
        new("sync-removed", ["S1", "F1"], [
            new(LogWriter, "var synced = await store.Disk.Sync(file);", "var synced = written;"),
        ]),

        // flush.messages is accepted, described and not followed.
        new("flush-messages-ignored", ["S1", "F1", "S10"], [
            new(TopicSettings, "FlushMessages = Number(\"flush.messages\"),", ""),
            new(TopicSettings, "|| Number(\"flush.messages\") == 1", ""),
        ]),

        // The write that reaches flush.messages is acknowledged before it is synced.
        new("flush-limit-passed", ["S10"], [
            new(LogWriter, ">= _settings.FlushMessages", "> _settings.FlushMessages"),
        ]),

        // A timer for flush.ms rings, and nothing is synced before the next segment begins.
        new("flush-time-forgotten", ["S10"], [
            new("engine/Log/Writing/FlushTimer.cs", "log.SyncWritten();", "_ = token;"),
        ]),

        // The recovery point passes records whose leader epochs are in memory only.
        new("epochs-after-recovery-point", ["S12"], [
            new(
                "engine/Log/Writing/LogWriter.cs",
                "return status == IoStatus.Ok ? await epochs.Save(checkpoint.At) : status;",
                "_ = epochs;\n        return status;"),
        ]),

        // Segments are deleted in any order: a power cut leaves a hole in the log.
        new("segments-deleted-out-of-order", ["S14"], [
            new(
                "engine/Log/Deleting/LogRetention.cs",
                "var baseOffset = _store.Segments[0].BaseOffset;\n        _store.RemoveRange(0, 1);",
                "var baseOffset = _store.Segments[1].BaseOffset;\n        _store.RemoveRange(1, 1);"),
        ]),

        // A sync that failed is tried again, and the kernel says that all is well (fsyncgate, KAFKA-10778).
        new("failed-sync-retried", ["S4", "S1"], [
            new(
                LogWriter,
                "return synced.Status;",
                "return synced.IsOk ? synced.Status : (await store.Disk.Sync(file)).Status;"),
        ]),

        // Recovery believes what a batch says of its own length, whatever its checksum says.
        new("torn-tail-accepted", ["L2", "F6"], [
            new(
                "engine/Log/Batches/BatchCheck.cs",
                "if (size > bytes.Length || !HasRightCrc(bytes, size))",
                "if (size > bytes.Length)"),
        ]),

        // A snapshot taken when a segment is rolled has the batch that comes behind it (KAFKA-6683).
        new("producer-state-before-append", ["T2", "duplicate"], [
            new(
                "engine/Log/PartitionLog.cs",
                "var checkpoint = _roller.Before(EndOffset, stored.Span, Settings);",
                "var ended = Producers.OnAppended(stored, batch.Span, _shard.Now);\n"
                    + "        var checkpoint = _roller.Before(EndOffset, stored.Span, Settings);"),
            new(
                "engine/Log/PartitionLog.cs",
                "        var ended = Producers.OnAppended(stored, batch.Span, _shard.Now);\n"
                    + "        EndOffset =",
                "        EndOffset ="),
        ]),

        // An index entry is taken for the place of a batch without a look at what stands there.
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

        // An index entry is taken for the end of a batch: part of one is read, or taken for damage.
        new("index-trusted-for-ends", ["V2"], [
            new("engine/Log/Reading/LogReader.cs", "if (end == written ||", "if (end > 0 ||"),
        ]),

        // Producers are told that their batch is stored when it is on its way to the disk.
        new("early-acknowledgement", ["S1", "I6"], [
            new(
                "engine/Node/Replication/PartitionWaits.cs",
                "if ((isCommitted ? partition.HighWatermark : partition.Log.WrittenEnd) < end)",
                "if (partition.Log.EndOffset < end)"),
        ]),

        // Consumers are given what is in the file and not synced yet.
        new("read-above-bound", ["F1"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "part.HighWatermark = partition.HighWatermark.Value;",
                "part.HighWatermark = partition.Log.EndOffset.Value;"),
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "partition.LastStableOffset\n        : partition.HighWatermark;",
                "partition.LastStableOffset\n        : partition.Log.EndOffset;"),
            new("engine/Log/PartitionLog.cs", "Invariant.Assert(bound <= WrittenEnd);", ""),
            new(
                LogWriter,
                "        var synced = await store.Disk.Sync(file);",
                "        _group.ForEach(batch => store.Active.OnWritten(batch.Span));\n"
                    + "        var synced = await store.Disk.Sync(file);"),
            new(LogWriter, "store.Active.OnWritten(batch.Span);\n            if", "if"),
        ]),

        // How far a consumer may read is asked again after what it is told of it (KAFKA-9807).
        new("bound-read-twice", ["F1"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "var slice = await part.Partition!.Log.Read(from, part.Bound, limit, ",
                "(await part.Partition!.Log.Read(from, part.Bound, limit, atLeastOne: true)).Release();\n"
                    + "            var bound = Bound(part.Partition!);\n"
                    + "            var slice = await part.Partition!.Log.Read(from, bound, limit, "),
        ]),

        // The new epochs have their name only until the power is cut (KAFKA-3968, KAFKA-16541).
        new("epochs-without-directory-sync", ["S5"], [
            new(
                "sim/Disk/RenameOperation.cs",
                "if (status == IoStatus.Ok && !Disk.IsSyncLying)",
                "if (status == IoStatus.Ok && !to.EndsWith(\"leader-epoch-checkpoint\"))"),
        ]),

        // Readers get what the disk has, rotten or not.
        new("rot-served", ["L2"], [
            new(
                "engine/Log/Reading/SliceCheck.cs",
                "if (!BatchCheck.IsBatch(bytes.Span))",
                "if (bytes.IsEmpty)"),
        ]) { Mode = SearchMode.Damage },

        // The new start of a log is in memory only when a client hears that older records are deleted.
        new("deletion-not-kept", ["R2"], [
            new(
                "engine/Node/Requests/Admin/DeleteRecordsHandler.cs",
                "!await partitions.KeepLogStart(partition)",
                "partitions is null"),
        ]),

        // A tombstone goes with the first cleaning that finds its horizon, not when that is over.
        new("tombstones-early", ["P4", "compacted-value"], [
            new("engine/Log/Cleaning/RemovalRule.cs", "horizonMs <= NowMs", "horizonMs > 0"),
        ]),

        // The latest offset is that of what was appended, not of what is committed.
        new("latest-uncommitted", ["F8"], [
            new(
                "engine/Node/Requests/Reading/ListOffsetsHandler.cs",
                "partition!.HighWatermark;",
                "partition!.Log.EndOffset;"),
        ]),

        // A segment goes as soon as the log with it has retention.bytes, not the log without it.
        new("retention-of-one-segment-more", ["R1"], [
            new(
                "engine/Log/Deleting/Retention.cs",
                "remainingBytes - segment.SizeBytes >= rule.RetentionBytes",
                "remainingBytes >= rule.RetentionBytes"),
        ]),

        // Whoever looks for a point of time finds records that were deleted, too.
        new("deleted-found-by-time", ["F8"], [
            new(
                "engine/Log/PartitionLog.cs",
                ".First(timestampMs, StartOffset, bound);",
                ".First(timestampMs, _store.Segments[0].BaseOffset, bound);"),
        ]),

        // A batch that is larger than a consumer asks for is never sent, and nothing behind it (KIP-74).
        new("large-batch-withheld", ["V2"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "atLeastOne: bytes == 0",
                "atLeastOne: false"),
        ]),

        // A fetch session loses another partition than the one its client has no more use for.
        new("session-loses-partition", ["V2"], [
            new(
                "engine/Node/Requests/Fetching/FetchSessions.cs",
                "node.Value.IsForgotten = true;\n                _order.Remove(node);",
                "node.Value.IsForgotten = true;\n                _order.RemoveFirst();"),
        ]),

        // Whoever asks with an epoch that is not the leader's is answered all the same (KAFKA-7395).
        new("epoch-not-fenced", ["F4"], [
            new(
                "engine/Node/Replication/PartitionTable.cs",
                "clientEpoch < 0 || clientEpoch == partition.Epoch.Value",
                "clientEpoch <= int.MaxValue"),
        ]),

        // A node does not know its own directory again.
        new("directory-disowned", ["V1"], [
            new(
                "engine/Node/Boot/DirectoryIdentity.cs",
                "meta.NodeId != settings.NodeId",
                "meta.NodeId == settings.NodeId"),
        ]),

        // Whoever deletes a topic hears that it is gone, and it stays.
        new("topic-not-deleted", ["deleted-topic"], [
            new(
                "engine/Node/Requests/Admin/TopicsDeleted.cs",
                "draft.Add(new RemoveTopicRecord { TopicId = topic!.Id });",
                "topic = topic!;"),
        ]),

        // Compaction keeps the newest record of each key, and gives it another timestamp.
        new("time-lost-by-compaction", ["P1"], [
            new(
                "engine/Log/Cleaning/BatchFilter.cs",
                "record.OffsetDelta, batch.TimestampOf(record), record)",
                "record.OffsetDelta, batch.TimestampOf(record) + 1, record)"),
        ]),

        // Compaction takes records at once, whatever min.compaction.lag.ms says.
        new("young-records-cleaned", ["P3"], [
            new(
                "engine/Log/Cleaning/LogCompaction.cs",
                "MinLagMs = _log.Settings.MinCompactionLagMs,",
                "MinLagMs = 0,"),
        ]),

        // One rotten bit, and all that was synced behind it is cut off like a torn write (NATS #7549).
        new("damage-cut-off", ["S2"], [
            new(
                "engine/Log/Recovery/LogTail.cs",
                "case TailVerdict.Damaged:",
                "case (TailVerdict)(-1):"),
        ]) { Mode = SearchMode.Damage },

        // Whoever waits for records hears of them when his time is over, not when they come.
        new("waiting-fetch-forgotten", ["V2"], [
            new(
                "engine/Node/Replication/PartitionWaits.cs",
                "        Tell(_readers, addedBytes);\n",
                "        _ = addedBytes;\n"),
        ]),

        // A producer may have five batches on their way, and the broker knows the last four again.
        new("four-known-batches", ["T1"], [
            new("engine/Log/Producers/ProducerState.cs", "WindowBatches = 5;", "WindowBatches = 4;"),
        ]),

        .. PlantedDirectoryBugs.All,
        .. PlantedOrderBugs.All,
    ];

    public static PlantedBug Find(string name) =>
        OfBroker.Concat(OfCluster).First(bug => bug.Name == name);

    private static TheoryData<string> NamesOf(IEnumerable<PlantedBug> bugs) =>
        [.. bugs.Select(static bug => bug.Name)];
}
