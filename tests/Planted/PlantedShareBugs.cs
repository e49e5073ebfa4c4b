using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that the simulator must find in share groups.</summary>
internal static class PlantedShareBugs
{
    private const string Core = "engine/Node/Shares/SharePartitionCore.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A new leader skips the unacknowledged records below the first stored range (KAFKA-18494).
        new("share-gap-skipped", ["share-end"], [
            new(
                Core,
                "_ranges.Merge(stored.Ranges);",
                "_ranges.Merge(stored.Ranges);\n"
                    + "_ranges.DropBelow(stored.Ranges is [var first, ..] ? first.First : 0);"),
        ]),

        // A record whose lock expires at the delivery limit becomes available again (KAFKA-19476).
        new("share-limit-missed-at-expiry", ["share-count"], [
            new(Core, "= Released(range);", "= Changed(range, DeliveryState.Available);"),
        ]),

        // The leader epoch of a read is kept only in memory, so a reload loses the fence (KAFKA-17796).
        new("share-fence-not-stored", ["share-state"], [
            new(
                "engine/Node/Shares/ShareStateTable.cs",
                "Snapshot(key, state with { LeaderEpoch = leaderEpoch }, wallMs);",
                "_entries[key].State = state with { LeaderEpoch = leaderEpoch };"),
        ]),
    ];
}
