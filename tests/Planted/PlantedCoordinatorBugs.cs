using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>Bugs of coordinators that only careless clients and their models show.</summary>
internal static class PlantedCoordinatorBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A member that has missed one response loses all its partitions.
        new("previous-member-epoch-lost", ["G12"], [
            new(
                "engine/Node/Groups/Consumer/ConsumerRecords.cs",
                "PreviousMemberEpoch = assignment.PreviousEpoch,",
                ""),
        ]),

        // A member that sends heartbeats but no SyncGroup stays in the group.
        new("sync-awaited-for-ever", ["G13"], [
            new("engine/Node/Groups/Classic/Rebalance.cs", "_syncBy = host.Now.PlusMs(LongestMs());", ""),
        ]),

        // A rejected JoinGroup converts an empty consumer group, which delays the expiry of its offsets.
        new("rejected-join-converts-a-group", ["G12"], [
            new("engine/Node/Groups/Classic/ClassicRequests.cs", " or ConsumerMembers { IsEmpty: true }", ""),
        ]),

        // A producer that asks to commit an aborted transaction is told that it has committed.
        new("other-outcome-confirmed", ["T12"], [
            new("engine/Node/Transactions/TransactionRules.cs", " && entry.IsCommit == isCommit", ""),
        ]) { NeedsTransactions = true },

        // Each added partition restarts the transaction's timeout.
        new("transaction-timeout-restarted", ["T13"], [
            new(
                "engine/Node/Transactions/TransactionTable.cs",
                "_deadlines.TryAdd(id, now.PlusMs(entry.TimeoutMs - usedMs));",
                "_deadlines[id] = now.PlusMs(entry.TimeoutMs);"),
        ]) { NeedsTransactions = true },

        // The batch of a fenced epoch makes the leader forget which batch the new epoch must retry first.
        new("fenced-batch-replaces-guard", ["T1"], [
            new(
                "engine/Node/Coordinators/FirstWrites.cs",
                "_guards.TryAdd(key, []);",
                "OnMarker(partition.Name, producer.Id); _guards.TryAdd(key, []);"),
        ]) { NeedsTransactions = true },

        // A leader takes the marker of a deposed transaction coordinator.
        new("deposed-coordinator-ends-transaction", ["T8", "T5"], [
            new(
                "engine/Node/Coordinators/MarkerWriter.cs",
                "=> ErrorCode.TransactionCoordinatorFenced,",
                "=> ErrorCode.None,"),
        ]) { NeedsTransactions = true },

        // A broker lists its groups although it has not loaded them all.
        new("groups-listed-while-loading", ["G12"], [
            new("engine/Node/Requests/Groups/ListGroupsHandler.cs", "coordinator.IsLoading ?", "false ?"),
        ]),

        // A new coordinator does not load the topics that a pattern matches.
        new("pattern-matches-not-loaded", ["G6"], [
            new(
                "engine/Node/Groups/GroupReplay.cs",
                "is { } consumer:",
                "is { } consumer && key is not ConsumerGroupRegularExpressionKey:"),
        ]),
    ];
}
