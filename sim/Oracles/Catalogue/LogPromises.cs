using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about a partition's log, its compaction, its retention and its files.</summary>
internal static class LogPromises
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "L1",
            "A leader gives offsets without gap, from where the log ended.",
            "OffsetsHaveNoGap"),
        PromiseRow.Oracle(
            "L2",
            "Every stored batch has the checksum of its bytes, and one that has not is given to nobody.",
            "StoredIsSound, SentIsSound"),
        PromiseRow.Oracle("L3", "Leader epochs rise along the log.", "EpochsNeverGoBack, StoredEpochsRise"),
        PromiseRow.Oracle(
            "L4",
            "Leader epoch and offset name one batch for ever, in the whole cluster.",
            "EpochNamesOneBatch"),
        PromiseRow.Oracle("L5", "Replicas have the same batches once they are in sync.", "ReplicasAreAlike"),
        PromiseRow.Oracle(
            "L6",
            "Log start, last stable offset, high watermark and log end stand in this order.",
            "OffsetsInOrder"),
        PromiseRow.Tests("L7", "An index finds what reading the whole log finds.", "LogModelTests"),
        PromiseRow.Clients("L8", "A batch whose append failed is never seen.", "aborted-read"),
        PromiseRow.Oracle(
            "L9",
            "Bytes given to a write stay as they are until it completes.",
            "WriteOperation"),
        PromiseRow.Oracle("L10", "A replica in sync never cuts what is committed.", "PartitionSteps"),
        PromiseRow.Oracle(
            "P1",
            "The newest record of each key survives compaction as it was sent.",
            "KeyedValues"),
        PromiseRow.Oracle("P2", "What survives a compaction keeps its offsets.", "SurvivorsKeepPlaces"),
        PromiseRow.Oracle(
            "P3",
            "Compaction leaves the segment alone that is written to, and records for min.compaction.lag.ms.",
            "CleaningLeavesActive, YoungStayWhole"),
        PromiseRow.Oracle(
            "P4",
            "A deletion stays for delete.retention.ms after compaction has passed it.",
            "TombstonesStay"),
        PromiseRow.Waits(
            "P5",
            "The marker of a transaction stays as long as any of its records.",
            "transactions"),
        PromiseRow.Tests(
            "P6",
            "A crash amid a compaction leaves the old log or the new one.",
            "CleaningSweepTests"),
        PromiseRow.Oracle("P7", "Compaction knows of no more than is written.", "CleaningStaysInLog"),
        PromiseRow.Waits(
            "P8",
            "Compaction drops aborted records and never lets one replace a committed one.",
            "transactions"),
        PromiseRow.Oracle(
            "R1",
            "Retention deletes only what is written, committed, and old enough or too much.",
            "DeletionStaysInLog, DeletedIsOld"),
        PromiseRow.Oracle(
            "R2",
            "A log start moves up only: deleted records do not come back.",
            "DeletedStaysDeleted, DeletedIsKept"),
        PromiseRow.Tests(
            "R3",
            "A change of policy deletes nothing that neither the old one nor the new one lets go.",
            "RetentionTests"),
        PromiseRow.Oracle(
            "R4",
            "The metadata log is only ever shortened behind a snapshot.",
            "SnapshotBeforeLog"),
        PromiseRow.Oracle(
            "S1",
            "What is acknowledged is stored as safely as its topic asks, and is there after any crash.",
            "AcknowledgedIsStored, SyncedIsKept"),
        PromiseRow.Oracle(
            "S2",
            "A torn tail is cut; damage to what was synced never is.",
            "DamageIsNotCut"),
        PromiseRow.Oracle(
            "S3",
            "The marker of a clean stop tells the truth and is gone before the next start opens a log.",
            "CleanMarker"),
        PromiseRow.Oracle(
            "S4",
            "A log directory that has failed is not used until the next start, after a failed sync until the "
                + "volume is mounted again.",
            "FailedDirectory"),
        PromiseRow.Oracle(
            "S5",
            "Files that are replaced as a whole are synced, renamed, and their directory is synced.",
            "ReplacedWhole"),
        PromiseRow.Oracle(
            "S6",
            "All below a recovery point is on the disk for good, and segments follow without gap.",
            "RecoveryPoints, SegmentsFollow"),
        PromiseRow.Tests(
            "S7",
            "Recovery may be interrupted any number of times and comes to the same end.",
            "CrashSweepTests"),
        PromiseRow.Oracle(
            "S8",
            "What was cut off or lost does not come back.",
            "CutStaysCut, StoredIsAppended"),
        PromiseRow.Oracle(
            "deleted-topic",
            "A topic that was deleted is gone, and one of the same name is another.",
            "TopicLifeProgram"),
        PromiseRow.Oracle(
            "S10",
            "Fewer records than flush.messages are acknowledged and unsynced, and none for much longer than "
                + "flush.ms.",
            "UnsyncedIsLimited"),
        PromiseRow.Oracle(
            "S11",
            "A partition's directory names its topic durably before the log in it is used.",
            "TopicBeforeRecords"),
        PromiseRow.Oracle(
            "S12",
            "The leader epochs of records below a recovery point are durable before the point is.",
            "EpochsBeforeRecovery"),
        PromiseRow.Oracle(
            "S13",
            "A replica that moves is whole and durable in its new log directory before the old one goes.",
            "MovedIsWhole"),
        PromiseRow.Oracle(
            "S14",
            "Segments go one after another from an end of the log, and from the newer end only above the "
                + "recovery point.",
            "LogShrinksAtItsEnds"),
        PromiseRow.Oracle("S9", "The end of what is written never goes back.", "WrittenNeverGoesBack"),
    ];
}
