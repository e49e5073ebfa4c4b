using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that the simulator must find in transactions.</summary>
internal static class PlantedTransactionBugs
{
    private const string Rules = "engine/Node/Transactions/TransactionRules.cs";
    private const string Verifier = "engine/Node/Requests/Transactions/WriteVerifier.cs";
    private const string Fetch = "engine/Node/Requests/Fetching/FetchReading.cs";

    public static IReadOnlyList<PlantedBug> All =>
        [.. Bugs.Select(bug => bug with { NeedsTransactions = true })];

    private static IReadOnlyList<PlantedBug> Bugs { get; } =
    [
        // A leader does not verify a batch of the old protocol, so a late batch follows its marker (KIP-890).
        new("late-produce-unverified", ["T3", "T4"], [
            new(
                Verifier,
                "(isVersion2 || node.Values.InForce.Get(Setting.Transaction.PartitionVerificationEnable))",
                "isVersion2"),
        ]),

        // A delayed EndTxn request of version 2 ends the producer's next transaction (KAFKA-17754).
        new("late-end-accepted", ["T5", "T8", "refused", "precommitted-read"], [
            new(
                Rules,
                "if (entry is { IsVersion2: true, Previous.IsNone: false } && sender == entry.Previous)",
                """
                if (entry is { Status: TransactionStatus.Ongoing } && sender.Bumped() == entry.Producer)
                {
                    sender = entry.Producer;
                }
                if (entry is { IsVersion2: true, Previous.IsNone: false } && sender == entry.Previous)
                """),
        ]),

        // A producer snapshot differs from the log, here in the open transaction (like KAFKA-6683).
        new("snapshot-without-transaction", ["T2"], [
            new("engine/Log/Producers/SnapshotRow.cs", "state.CurrentTransactionStart?.Value ?? -1", "-1"),
        ]),

        // Compaction removes a marker whose key equals the key of a later record (KAFKA-14055).
        new("markers-compacted-by-key", ["P5"], [
            new("engine/Log/Cleaning/BatchFilter.cs", "isControl || ShouldRetain(", "ShouldRetain("),
        ]),

        // An abort after a timeout keeps the epoch, so the producer commits the rest (KAFKA-6119).
        new("timeout-without-fencing", ["T5", "T4"], [
            new(
                Rules,
                "return Bump(Prepared(entry, isCommit: false, inputs), inputs);",
                "return TransactionDecision.To(Prepared(entry, false, inputs) with { IsVersion2 = false });"),
        ]),

        // A fetch that has waited lists no aborted transactions (KAFKA-5376).
        new("delayed-fetch-without-aborts", ["F2"], [
            new(
                "engine/Node/Requests/Fetching/FetchHandler.cs",
                "part.DropIfTruncated());",
                "part.DropIfTruncated());\n"
                    + "if (_deadline != default) _context.Parts.ForEach(it => it.Aborted = []);"),
        ]),

        // A read_committed fetch returns records above the last stable offset (like KAFKA-9807).
        new("fetch-above-stable-offset", ["T11"], [
            new(Fetch, "? partition.LastStableOffset", "? partition.HighWatermark"),
        ]),

        // Compaction takes aborted records for committed if their marker is above the range (KAFKA-13727).
        new("abort-above-range-forgotten", ["P8"], [
            new("engine/Log/Cleaning/LogCompaction.cs", "beyond.AddRange(aborted);", ""),
        ]),

        // A new coordinator never sends the markers of a prepared transaction (like KAFKA-9777).
        new("prepared-not-resumed", ["T7"], [
            new(
                "engine/Node/Coordinators/TransactionPartition.cs",
                "_writer.Write(new CoordinatorWrite([], error => OnCommitted(id, entry, error)));",
                ""),
        ]),

        // A marker is acknowledged before the group has its offsets (like KAFKA-17507).
        new("marker-before-offsets", ["G9"], [
            new(
                "engine/Node/Coordinators/GroupPartition.cs",
                "_writer.AdvanceTo(end);\n        ReplayMarker(producer, isCommit);",
                "_writer.AdvanceTo(end);\n_writer.After(_ => ReplayMarker(producer, isCommit));"),
        ]),

        // A new owner of a partition starts before the old owner's transaction has ended (KIP-447).
        new("unstable-offsets-served", ["G10"], [
            new("engine/Node/Requests/Groups/OffsetFetchHandler.cs", "request.RequireStable, ", "false, "),
        ]),
    ];
}
