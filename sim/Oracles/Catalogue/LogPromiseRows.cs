using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about a partition's log, its compaction, its retention and its files.</summary>
internal static class LogPromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "L1",
            "A leader assigns consecutive offsets, starting at the log end.",
            "OffsetsHaveNoGap"),
        PromiseRow.Oracle(
            "L2",
            "Every stored batch has a valid checksum, and a corrupt batch is never served.",
            "StoredIsSound, SentIsSound, RepairsAreSound"),
        PromiseRow.Oracle(
            "L3",
            "Leader epochs never decrease within a log.",
            "EpochsNeverGoBack, StoredEpochsRise"),
        PromiseRow.Oracle(
            "L4",
            "A leader epoch and an offset always identify the same batch on all nodes.",
            "EpochNamesOneBatch"),
        PromiseRow.Oracle(
            "L5", "Replicas have the same batches once they are in sync.", "ReplicasAreAlike, "
                + "RepairsAreSound"),
        PromiseRow.Oracle(
            "L6",
            "Log start offset <= last stable offset <= high watermark <= log end offset.",
            "OffsetsInOrder"),
        PromiseRow.Oracle("L7", "An index lookup gives the same result as a full scan.", "ChurnReader"),
        PromiseRow.Clients("L8", "A batch whose append failed is never seen.", "aborted-read"),
        PromiseRow.Oracle(
            "L9",
            "A write's buffer does not change until the write completes.",
            "WriteOperation"),
        PromiseRow.Oracle(
            "L10",
            "An in-sync replica never truncates committed records.",
            "PartitionSteps") with { ReportedAs = "I2" },
        PromiseRow.Oracle(
            "P1",
            "The newest record of each key survives compaction as it was sent.",
            "KeyedValues"),
        PromiseRow.Oracle(
            "P2",
            "Compaction does not change the offsets of the records that it keeps.",
            "SurvivorsKeepPlaces"),
        PromiseRow.Oracle(
            "P3",
            "Compaction skips the active segment and records newer than min.compaction.lag.ms.",
            "CleaningLeavesActive, CompactionLagOracle"),
        PromiseRow.Oracle(
            "P4",
            "A tombstone is kept for delete.retention.ms after compaction first reaches it.",
            "TombstonesStay"),
        PromiseRow.Oracle(
            "P5",
            "The marker of a transaction stays as long as any of its records.",
            "CompactedTransactions"),
        PromiseRow.Tests(
            "P6",
            "A crash during compaction leaves either the old log or the new log.",
            "CleaningSweepTests"),
        PromiseRow.Oracle(
            "P7",
            "Compaction never advances beyond the written end of the log.",
            "CleaningStaysInLog"),
        PromiseRow.Oracle(
            "P8",
            "Compaction drops aborted records and never lets one replace a committed one.",
            "CompactedTransactions, CommittedReaderProgram"),
        PromiseRow.Oracle(
            "R1",
            "Retention deletes only written, committed records that exceed the time or size limit.",
            "DeletionStaysInLog, RetentionOracle, StartHasReason"),
        PromiseRow.Oracle(
            "R2",
            "The log start offset never decreases, so deleted records do not reappear.",
            "DeletedStaysDeleted, DeletedIsKept, DeletionsReachFollowers"),
        PromiseRow.Tests(
            "R3",
            "A policy change deletes no record that both the old and the new policy would keep.",
            "RetentionTests"),
        PromiseRow.Oracle(
            "R4",
            "A prefix of the metadata log is deleted only if a snapshot covers it.",
            "SnapshotBeforeLog") with { ReportedAs = "K9" },
        PromiseRow.Oracle(
            "S1",
            "Acknowledged records are stored as durably as their topic requires, and survive crashes.",
            "AcknowledgedIsStored, JournalCopies, SyncedIsKept"),
        PromiseRow.Oracle(
            "S2",
            "Recovery truncates an incomplete last write, but never synced batches after a corrupt batch.",
            "DamageIsNotTruncated"),
        PromiseRow.Oracle(
            "S3",
            "The clean shutdown marker exists only for cleanly closed logs, and is removed before "
                + "the next start opens a log.",
            "CleanMarker"),
        PromiseRow.Oracle(
            "S4",
            "A failed log directory is not used until the next start or, after a failed sync, "
                + "until the volume is remounted.",
            "FailedDirectory"),
        PromiseRow.Oracle(
            "S5",
            "Files that are replaced as a whole are synced, renamed, and their directory is synced.",
            "ReplacedWhole"),
        PromiseRow.Oracle(
            "S6",
            "All records below a recovery point are durable, and segments have no gaps between them.",
            "RecoveryPoints, SegmentsFollow"),
        PromiseRow.Tests(
            "S7",
            "Recovery gives the same result however often it is interrupted.",
            "CrashSweepTests"),
        PromiseRow.Oracle(
            "S8",
            "Truncated or lost records do not reappear.",
            "TruncatedStaysTruncated, StoredIsAppended"),
        PromiseRow.Oracle(
            "deleted-topic",
            "A deleted topic stays deleted, and a new topic with its name is a different topic.",
            "TopicLifecycleProgram"),
        PromiseRow.Oracle(
            "S10",
            "A log has fewer than flush.messages acknowledged records that are unsynced. No such record "
                + "stays unsynced much longer than flush.ms.",
            "UnsyncedIsLimited"),
        PromiseRow.Oracle(
            "S11",
            "The topic id in a partition's directory is durable before the log is used.",
            "TopicBeforeRecords"),
        PromiseRow.Oracle(
            "S12",
            "The leader epochs of records below a recovery point are durable before the point is.",
            "EpochsBeforeRecovery"),
        PromiseRow.Oracle(
            "S13",
            "A moved replica is complete and durable in its new log directory before the old copy "
                + "is deleted.",
            "MovedIsWhole"),
        PromiseRow.Oracle(
            "S14",
            "Segments are deleted one at a time from either end of the log. The newest segment is "
                + "deleted only after the recovery point no longer covers it.",
            "LogShrinksAtItsEnds"),
        PromiseRow.Oracle("S9", "A write never lowers the written end offset.", "WrittenNeverGoesBack"),
        PromiseRow.Oracle(
            "log-state",
            "A replica's segments, indexes and leader epochs are those that its batches imply.",
            "IndexesAreOfLog"),
        PromiseRow.Oracle(
            "producer-state",
            "A replica's producer state and transaction indexes are those that its batches imply.",
            "ProducersAreOfLog"),
        PromiseRow.Oracle(
            "compaction",
            "Compaction removes all obsolete records and no others, and leaves replicas the same values.",
            "CompactionIsExact"),
        PromiseRow.Oracle(
            "settings",
            "Batches, segments and connections obey the settings that applied when they were added.",
            "SettingsTakeEffect"),
        PromiseRow.Oracle(
            "upkeep",
            "An idle broker applies settings, and deletes, compacts, syncs and checkpoints in time.",
            "WorkGetsDone"),
        PromiseRow.Oracle(
            "needless-repair",
            "A broker rejects or rebuilds its own files only after a fault.",
            "RepairsHaveCauses"),
    ];
}
