using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>Mistakes in the store of backups, and in the life of a restored cluster.</summary>
internal static class PlantedBackupBugs
{
    private const string Making = "engine/Maintenance/Backups/Making";
    private const string Topics = "engine/Maintenance/Backups/Topics";
    private const string Store = "engine/Maintenance/Backups/Store";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A backup reuses an object that has the right size, although one of its bytes has changed.
        new("backup-builds-on-damaged-object", ["V13"], [
            new(
                $"{Making}/BackupBasis.cs",
                "(bytes.IsEmpty)",
                "(bytes.IsEmpty && writer.Store.SizeOf(it.Piece.Range.Key) == 0)"),
        ]) { Replicas = 3 },

        // The store has no lease, so two jobs write and prune at once.
        new("overlapping-backups-leave-none", ["V13"], [
            new($"{Store}/BackupLease.cs", "content == Free ||", "content != key ||"),
            new($"{Store}/BackupLease.cs", "?.Key == Key;", "?.Key != Free;"),
        ]) { Replicas = 3 },

        // A job that has lost its lease during a pause reports its backup, and deletes objects.
        new("paused-backup-goes-on", ["V13"], [
            new($"{Store}/BackupWriter.cs", "!await lease.IsHeld()", "await lease.IsHeld() && key == \"\""),
        ]) { Replicas = 3 },

        // The backups of a cluster that was founded anew displace those that have the records.
        new("empty-cluster-rotates-backups-out", ["V13"], [
            new($"{Store}/BackupRetention.cs", "backup.Ids is [] ||", "backup.Ids is not null ||"),
        ]) { Replicas = 3 },

        // The packs of an interrupted run stay for ever.
        new("sweep-leaves-packs", ["V13"], [
            new($"{Store}/BackupGarbage.cs", "_unknownRun) <= 0", "run) < 0"),
        ]) { Replicas = 3 },

        // A backup goes on from the saved records of a compacted topic, and so keeps an erased value.
        new("backup-keeps-erased-value", ["V13"], [
            new($"{Making}/BackupBasis.cs", "saved.IsCompacted ? 0 : wholeCount", "wholeCount"),
            new(
                $"{Making}/PartitionCopy.cs",
                "!(cutMs - saved.FreshMs < ends",
                "(cutMs - saved.FreshMs >= ends"),
        ]) { Replicas = 3 },

        // A topic that had its retention from the brokers' files gets the default in the restored cluster.
        new("restore-forgets-retention-of-settings-file", ["V14"], [
            new($"{Making}/CutAttempt.cs", "DescribedConfigSource.StaticBroker or ", ""),
        ]) { Replicas = 3 },

        // The restore of one topic takes a transaction for aborted, although its commit was decided.
        new("topic-restore-splits-a-transaction", ["V14"], [
            new($"{Topics}/CommittingTransactions.cs", "Status.PrepareCommit", "Status.Empty"),
        ]) { Replicas = 3 },

        // A restored cluster counts the age of its backup against the offsets of its groups.
        new("restore-expires-group-offsets", ["V14"], [
            new("engine/Node/Boot/NodeStorage.cs", "? listing.ModifiedMs[index]", "? index"),
        ]) { Replicas = 3 },
    ];
}
