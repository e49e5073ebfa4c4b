using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>Real bugs in operating clusters that were chosen without knowledge of the simulator.</summary>
internal static class PlantedOperatorBugs
{
    private const string Procedures = "engine/Maintenance/Procedures";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A broker counts as recovered as soon as it runs, so the next one stops while its replicas are still
        // behind (redpanda-operator#1873).
        new("restart-goes-on-while-last-broker-catches-up", ["V9"], [
            new(
                $"{Procedures}/RestartProcedure.cs",
                "await health.UntilHealthy(broken, triesRestarts: false);",
                "await run.Until(run.Options.WaitMs, StopCause.NotHealthy, \"a node is down\", "
                    + "async () =>\n"
                    + "HealthWaits.WordsOf((await health.LookOnce()).Problems.FindAll(it => it.IsDown)));"),
            new(
                "engine/Maintenance/Stops/StopCheck.cs",
                "var atRisk = new List<TopicPartition>();",
                "var atRisk = new List<TopicPartition>();\n"
                    + "var running = (await IsrSurvey.Run(queries)).Listed;"),
            new(
                "engine/Maintenance/Stops/StopCheck.cs",
                "partition.SurelyInSync.FindAll(id => id != node)",
                "partition.Replicas.FindAll(id => id != node && running.Contains(id))"),
        ]) { Replicas = 3 },

        // A topic with fewer replicas than min.insync.replicas keeps its brokers from ever stopping
        // (strimzi-kafka-operator#2964).
        new("stop-check-waits-for-unreachable-min-isr", ["V10"], [
            new(
                "engine/Maintenance/Stops/StopCheck.cs",
                "partition.Replicas.Except([node, .. left, .. hopeless]).Any()",
                "count < minimums.GetValueOrDefault(name.Topic)\n"
                    + "|| partition.Replicas.Except([node, .. left, .. hopeless]).Any()"),
        ]) { Replicas = 3 },

        // A tool that replaces the configs of a topic takes its default minimum away.
        new("default-minimum-lost-on-alter", ["C10"], [
            new(
                "engine/Node/Controller/Configs/ConfigAlteration.cs",
                "var after = DefaultMinimum.AfterDeletion(draft, resource, change.Name);",
                "string? after = null;"),
        ]) { Replicas = 3 },

        // A rolling restart forgets its progress when its own process ends, and so never completes
        // (strimzi-kafka-operator#363).
        new("interrupted-restart-is-not-continued", ["V10"], [
            new(
                $"{Procedures}/RestartProcedure.cs",
                "(await run.Unfinished(Name)).Where(rest.Contains)",
                "new List<int>()"),
        ]) { Replicas = 3 },

        // The nodes answer, so the cluster counts as healthy although its quorum has no leader
        // (strimzi-kafka-operator#12760).
        new("health-passes-without-quorum", ["V8"], [
            new(
                "engine/Maintenance/Health/HealthRules.cs",
                "return [Unknown(result, ClusterProblem.QuorumUnknown, Words, MajorityRuns)];",
                "var unknown = Unknown(result, ClusterProblem.QuorumUnknown, Words, MajorityRuns);\n"
                    + "return unknown.IsDenied ? [unknown] : [];"),
        ]) { Replicas = 3 },

        // A plan that is made during a move takes the old and the new replicas together for the partition's
        // own, which changes its replication factor (cruise-control#1878).
        new("plan-counts-moving-replicas-as-factor", ["V9"], [
            new(
                $"{Procedures}/ReplicaSpreader.cs",
                "await AwaitMoves(except: without);\n        var now",
                "var now"),
            new($"{Procedures}/ReplicaSpreader.cs", "await AwaitMoves(except: broker);", ""),
            new(
                "engine/Maintenance/Planning/LayoutSurvey.cs",
                "it.Value.Replicas.Except(Running.GetValueOrDefault(it.Key)?.Adding ?? [])",
                "it.Value.Replicas"),
            new(
                $"{Procedures}/ReplicaSpreader.cs",
                "mayChangeFactor: false",
                "mayChangeFactor: true"),
        ]) { Replicas = 3 },

        // Setting the throttle of a topic that was deleted since the plan ends the whole rebalance
        // (cruise-control#1318).
        new("deleted-topic-fails-throttle-and-moves", ["V10"], [
            new(
                "engine/Maintenance/Queries/ClusterQueries.cs",
                "is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition)",
                "is not ErrorCode.None"),
        ]) { Replicas = 3 },

        // A scale-down ends with the broker's stop, and leaves its registration
        // (strimzi-kafka-operator#10296).
        new("removed-broker-stays-registered", ["V10"], [
            new(
                $"{Procedures}/RemoveProcedure.cs",
                "await steps.Unregister(node);",
                ""),
            new(
                $"{Procedures}/RemoveProcedure.cs",
                "await health.UntilHealthy(broken, triesRestarts: false);",
                ""),
        ]) { Replicas = 3 },

        // A scale-down checks only once that the broker is empty, so a topic that is created afterwards keeps
        // a replica on the removed broker (strimzi-kafka-operator#13063).
        new("remove-misses-topic-created-after-drain", ["V10"], [
            new(
                $"{Procedures}/RemoveProcedure.cs",
                "if (await _spreader.MayHaveReplicas(node))",
                "if (run.IsPretending)"),
            new(
                $"{Procedures}/RemoveProcedure.cs",
                "verdict.GivenUp.Count > 0",
                "run.IsPretending"),
            new(
                $"{Procedures}/RemoveProcedure.cs",
                "!run.IsPretending && await _spreader.MayHaveReplicas(node)",
                "run.IsPretending && !run.Options.IsDryRun"),
        ]) { Replicas = 3 },

        // The disk of a node that is down counts as lost, and is emptied even if the other copies are down
        // too (redpanda-operator#1572).
        new("disk-of-down-node-replaced-unchecked", ["V9"], [
            new(
                $"{Procedures}/DiskProcedure.cs",
                "await _gate.RequireCopies(node);",
                "if (now.IsMember(node) && now.Misses(node) && (KnowsClusterId || isContinued))\n"
                    + "{\n"
                    + "return;\n"
                    + "}\n"
                    + "await _gate.RequireCopies(node);"),
            new(
                $"{Procedures}/DiskProcedure.cs",
                "() => Need(node)",
                "async () => isDown ? null : await Need(node)"),
        ]) { Replicas = 3 },

        // Resigning demands a voter, so the active controller crashes when it is removed from the quorum
        // (KAFKA-17332).
        new("removed-quorum-leader-crashes-on-resigning", ["assertion"], [
            new(
                "engine/Node/Quorum/Raft/Roles/Leader.cs",
                "_roles.Resign();",
                "Invariant.Assert(!IsRemoved());\n"
                    + "_roles.Resign();"),
        ]) { Replicas = 3 },
    ];
}
