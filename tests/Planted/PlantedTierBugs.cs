using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that the simulator must find in tiered storage.</summary>
internal static class PlantedTierBugs
{
    private const string Manifest = "engine/Log/Tiers/TierManifest.cs";
    private const string Upkeep = "engine/Node/Tiers/TierUpkeep.cs";
    private const string Takeover = "engine/Node/Tiers/TierTakeover.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // Uploaded segments that are also local count twice toward retention.bytes (KAFKA-20732).
        new("tier-size-counted-twice", ["tier-retained"], [
            new(
                Manifest,
                "var kept = From(",
                "all.AddRange(local.Where(it => it.End <= End)"
                    + ".Select(it => it with { Base = End, End = End }));\n"
                    + "var kept = From("),
        ]),

        // The expired segments of an earlier leader epoch are never deleted (KAFKA-16511).
        new("tier-old-epoch-leaks", ["tier-tidy"], [
            new(Upkeep, "!id.IsOfLaterLeader(stamp)", "id.Epoch == stamp.Epoch"),
        ]),

        // Expired objects are deleted before the new log start offset is stored (KAFKA-15352).
        new("tier-deleted-before-its-start", ["tier-readable"], [
            new(
                Upkeep,
                "await ApplyRetention();",
                "await ApplyRetention();\n"
                    + "await Sweep(leader.Wanted!, leader.Manifests.Confirmed, StoreEntryKind.Objects);"),
        ]),

        // A restarted leader takes its first local segment for the start of the log (KAFKA-15351).
        new("tier-start-reset-to-local", ["tier-retained"], [
            new(
                Takeover,
                "fitted.Segments.IsEmpty ? fitted.From(log.StartOffset) : fitted",
                "fitted.From(log.StartOffset)"),
        ]),

        // Batches come from the store, and their aborted transactions do not (Redpanda 7043).
        new("tier-aborts-not-read", ["F2"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "IsReadCommitted ? slice.Aborted : []",
                "[]"),
        ]),

        // A cluster that has returned to a backup trusts its old metadata, as release ed6330b does.
        new("tier-backup-unnoticed", ["tier-guarded"], [
            new(
                "engine/Node/Tiers/MarkFolder.cs",
                "BrokerMarks.IsStoreAhead(_listed, before, context.Ledger)",
                "before.Generation < 0"),
            new(Takeover, "stamps.Exists(it => !leader.Stamp.IsOfLaterLeader(it))", "false"),
        ]),

        // After the operator's decision, a leader takes equal leader epochs for equal records.
        new("tier-undone-records-kept", ["unsent-read"], [
            new(Takeover, "Fit(found.First(count))", "Fit(found)"),
        ]),

        // A segment is uploaded before remote.copy.lag.ms has passed.
        new("tier-lag-ignored", ["tier-tidy"], [new(Upkeep, " || from >= dueEnd", "")]),
    ];
}
