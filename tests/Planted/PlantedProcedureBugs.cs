using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>Faults that Testbed's own procedures have had, and mistakes in their safeguards.</summary>
internal static class PlantedProcedureBugs
{
    private const string Procedures = "engine/Maintenance/Procedures";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A removed controller adds itself again, and the procedure stops a voter (KAFKA-19850).
        new("removed-controller-joins-again", ["V9", "V10"], [
            new("engine/Node/Metadata/AutoJoin.cs", "Problem is null && !hasJoined", "Problem is null"),
            new($"{Procedures}/RemoveProcedure.cs", "if (verdict.GivesUpQuorum)", "if (run.IsPretending)"),
            new(
                $"{Procedures}/RemoveProcedure.cs",
                "!run.IsPretending && (await health.Look()).Voter(node) is not null",
                "run.IsPretending"),
        ]) { Replicas = 3 },

        // Health asks only brokers, so it misses the expired credentials of a separate controller.
        new("health-asks-only-brokers", ["V8", "V9"], [
            new(
                "engine/Maintenance/Health/HealthCheck.cs",
                "controllers: [.. voters[false].Except(brokers[false])]",
                "controllers: []"),
        ]) { Replicas = 3 },

        // A restart stops a node without asking whether it would come back.
        new("restart-tries-no-login", ["V9"], [
            new($"{Procedures}/RestartProcedure.cs", "health.TriesRestarts, broken", "false, broken"),
        ]) { Replicas = 3 },

        // The way back to Kafka checks no feature level.
        new("back-to-kafka-ignores-levels", ["V9"], [
            new($"{Procedures}/KafkaLimits.cs", "if (later.Count > 0)", "if (later.Count < 0)"),
        ]) { Replicas = 3 },

        // An interrupted procedure that has done its work refuses to run again, although it has promised to.
        new("finished-removal-is-refused", ["V10"], [
            new(
                $"{Procedures}/RemoveProcedure.cs",
                "!first.IsMember(node) && !(await run.Unfinished(Name)).Contains(node)",
                "!first.Members.Contains(node)"),
        ]) { Replicas = 3 },

        // Two procedures each find that their node may stop, and both stop it.
        new("procedures-ignore-each-other", ["V9"], [
            new(
                "engine/Maintenance/Stops/ClusterClaim.cs",
                "it.Owner != owner && store.MayLive(it, at)",
                "it.Owner.Length == 0"),
        ]) { Replicas = 3 },

        // A backup copies each node right after its stop, while the others go on.
        new("backup-of-one-node-after-another", ["V10"], [
            new(
                $"{Procedures}/BackupProcedure.cs",
                "mayFail: down.Contains(node));",
                "mayFail: down.Contains(node));\nawait run.Commands.Run(copy, node);"),
            new($"{Procedures}/BackupProcedure.cs", "    await run.Commands.Run(copy, node);", ""),
        ]) { Replicas = 3 },

        // After a failed command, the nodes that the procedure has stopped stay down.
        new("failed-procedure-leaves-nodes-down", ["V10"], [
            new($"{Procedures}/ProcedureRun.cs", "await Commands.StartOwed();", ""),
            new($"{Procedures}/Procedures.cs", "await _run.Commands.StartOwed();", ""),
        ]) { Replicas = 3 },

        // A backup starts a node that it has found down, which may be half restored.
        new("backup-starts-a-node-that-was-down", ["V10"], [
            new($"{Procedures}/BackupProcedure.cs", "copy == NodeAction.Backup ? owed : ordered", "ordered"),
        ]) { Replicas = 3 },

        // A backup takes a node that still starts for down, and leaves it stopped.
        new("backup-takes-a-starting-node-for-down", ["V10"], [
            new($"{Procedures}/BackupProcedure.cs", "&& nodes.Any(it.Misses)", "&& false"),
        ]) { Replicas = 3 },

        // A backup stops nodes without asking whether they would start again.
        new("backup-stops-nodes-that-cannot-start", ["V9"], [
            new($"{Procedures}/BackupProcedure.cs", ".RequireReturn(nodes,", ".RequireReturn([],"),
        ]) { Replicas = 3 },

        // A replica in the ISR counts as a copy, although nobody has read its files.
        new("last-good-copy-erased", ["V9"], [
            new($"{Procedures}/DiskProcedure.cs", "await _gate.VerifyCopies(node);", ""),
        ]) { Replicas = 3 },

        // A restore says that it is complete, although the nodes have kept their directories.
        new("restore-misses-its-folders", ["V10"], [
            new($"{Procedures}/BackupProcedure.cs", ".Contains(begun)", ".Count < 0"),
        ]) { Replicas = 3 },

        // A drain puts a partition's replicas into fewer racks.
        new("drain-gives-up-a-rack", ["V9"], [
            new("engine/Maintenance/Planning/DrainPlanner.cs", "has.Count < had.Count", "has.Count < 0"),
        ]) { Replicas = 3 },

        // A drain gives replicas to a broker whose disks have no room for them.
        new("drain-fills-other-disks", ["V9"], [
            new("engine/Maintenance/Planning/DraftBroker.cs", "layout.RoomBytes ?? ", ""),
        ]) { Replicas = 3 },

        // The note of a forgotten run makes a later one skip the replacement of the disk.
        new("old-note-is-believed", ["V10"], [
            new($"{Procedures}/DiskProcedure.cs", " && LacksOnlyVote(now, node, listener)", ""),
        ]) { Replicas = 3 },

        // Health does not show the note of an interrupted procedure.
        new("health-hides-old-notes", ["V8"], [
            new($"{Procedures}/UnfinishedWork.cs", ".. claims.Select(Of).Distinct(), ", ""),
        ]) { Replicas = 3 },

        // A node that was left out of a restore makes the cluster run with its newer metadata.
        new("older-directories-are-accepted", ["V14"], [
            new("engine/Node/Controller/Brokers/BrokerRegistration.cs", "(isOlder || isNewer)", "isNewer"),
        ]) { Replicas = 3 },

        // A restored cluster repeats its original's epochs, so a node that was left out continues its log.
        new("restore-repeats-epochs", ["V14"], [
            new("engine/Node/Quorum/Raft/Rules/EpochSkip.cs", "ageMs / 1_000", "0"),
        ]) { Replicas = 3 },

        // A drained broker is not cordoned, and so gets the replicas of new topics.
        new("drained-broker-gets-replicas", ["V10"], [
            new($"{Procedures}/BrokerCordon.cs", "present.Value != All", "present.Value == All"),
        ]) { Replicas = 3 },

        // A procedure removes the operator's throttle together with its own.
        new("operators-throttle-removed", ["V10"], [
            new(
                "engine/Maintenance/Moves/TemporaryThrottles.cs",
                "LeaderRate, rates.Leader",
                "LeaderRate, null"),
        ]) { Replicas = 3 },

        // The brokers tell their ends one after another, while commits go on.
        new("backup-cut-without-a-hold", ["V13"], [
            new("engine/Node/Backups/BackupCuts.cs", "(id, true)", "(id, false)"),
        ]) { Replicas = 3 },
    ];
}
