using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>
/// Real bugs of procedures, backups and health checks, chosen without knowledge of the simulator.
/// </summary>
internal static class PlantedTrackerBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A procedure waits without end for a move whose target broker has died, and keeps its claim and its
        // throttles meanwhile (cruise-control#664).
        new("move-to-dead-broker-awaited-forever", ["V10"], [
            new(
                "engine/Maintenance/Procedures/ReplicaSpreader.cs",
                "(it.IsDown || it.LacksRoom || it.NeedsRestart)",
                "(it.LacksRoom || it.NeedsRestart)"),
        ]) { Replicas = 3 },

        // A plan counts both the old and the new replicas of a running move, so the partition ends with a
        // higher replication factor (CMAK#75).
        new("plan-during-move-raises-factor", ["V9"], [
            new(
                "engine/Maintenance/Planning/LayoutSurvey.cs",
                "it.Value.Replicas.Except(Running.GetValueOrDefault(it.Key)?.Adding ?? [])",
                "it.Value.Replicas"),
            new(
                "engine/Maintenance/Procedures/ReplicaSpreader.cs",
                "mayChangeFactor: false",
                "mayChangeFactor: true"),
        ]) { Replicas = 3 },

        // A rolling restart waits for the health of a broken broker that only its restart would mend, so it
        // never gets there (strimzi#3710).
        new("restart-waits-for-broken-broker", ["V10"], [
            new(
                "engine/Maintenance/Procedures/RestartProcedure.cs",
                "UntilHealthy(broken, triesRestarts: false)",
                "UntilHealthy([], triesRestarts: false)"),
        ]) { Replicas = 3 },

        // The check before a stop trusts the voters' remembered health, so a second voter stops just after
        // one has died, and the quorum is lost (openshift/cluster-etcd-operator#1663).
        new("stop-trusts-stale-voter-health", ["V9", "V10"], [
            new(
                "engine/Maintenance/Stops/VoterProbe.cs",
                "(it.LogEnd >= first.HighWatermark && AgeMsOf(it, later) < passedMs)",
                "!Health.HealthRules.IsBehind(later, it)"),
        ]) { Replicas = 3 },

        // A backup takes a batch that compaction has emptied for the end of its partition, and succeeds
        // without the later records (osodevops/kafka-backup#139).
        new("backup-ends-at-empty-batch", ["V13", "V14"], [
            new(
                "engine/Maintenance/Backups/Making/PartitionCopy.cs",
                "if (batch.BaseOffset.Value >= ends.EndOffset)",
                "if (batch.BaseOffset.Value >= ends.EndOffset || BinaryPrimitives"
                    + ".ReadInt32BigEndian(bytes.Span[BatchLayout.RecordsCount..]) == 0)"),
        ]) { Replicas = 3 },

        // A backup builds on the objects of the previous one without checking that the store still has them,
        // so one lost object spoils all later backups (restic#2827).
        new("backup-builds-on-lost-object", ["V13"], [
            new(
                "engine/Maintenance/Backups/Making/BackupBasis.cs",
                "if (bytes.IsEmpty)",
                "if (bytes.IsEmpty && writer.Store.SizeOf(it.Piece.Range.Key) > 0)"),
            new("engine/Maintenance/Backups/Making/Repacking.cs", "!= packs.SizeOf", "< packs.SizeOf"),
        ]) { Replicas = 3 },

        // A restore reports success without syncing its segments, so a power loss soon afterwards takes
        // restored records (ClickHouse#111321, rocksdb#8500).
        new("restore-without-sync", ["V14"], [
            new(
                "engine/Maintenance/Backups/Restoring/ReplicaRestore.cs",
                "file => log.Disk.Sync(file)",
                "file => log.Disk.Read(file, 0, new byte[1])"),
        ]) { Replicas = 3 },

        // The health check counts the new replicas of a move as missing, and so calls a healthy partition
        // under-replicated (redpanda#9503, KAFKA-8834).
        new("move-reported-as-under-replicated", ["V8"], [
            new(
                "engine/Maintenance/Health/HealthRules.cs",
                "it.Isr.Count < it.Replicas.Except(it.Adding).Count()",
                "it.Isr.Count < it.Replicas.Count"),
        ]) { Replicas = 3 },

        // The health check judges only partitions with a replica on a running broker, so it omits one whose
        // brokers are all down (redpanda#2125).
        new("health-omits-partition-without-brokers", ["V8"], [
            new(
                "engine/Maintenance/Health/HealthCheck.cs",
                "HealthRules.OfPartitions(troubled, configs)",
                "HealthRules.OfPartitions(troubled.ConvertAll(topic => topic with { Partitions = "
                    + "[.. topic.Partitions.Where(it => running.Exists(one => "
                    + "it.Replicas.Contains(one.Id.Value)))] }), configs)"),
        ]) { Replicas = 3 },

        // The health check leaves out that a node's disk is full or almost full (redpanda#24437).
        new("health-omits-full-disk", ["V8"], [
            new(
                "engine/Maintenance/Health/HealthCheck.cs",
                "ignored.Keeps(problem.Node!.Value, problem.Kind)",
                "ignored.Keeps(problem.Node!.Value, problem.Kind)"
                    + " && problem.Kind is not (NodeTrouble.DiskFull or NodeTrouble.DiskAlmostFull)"),
        ]) { Replicas = 3 },
    ];
}
