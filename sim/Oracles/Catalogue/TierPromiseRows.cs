using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees of tiered storage.</summary>
internal static class TierPromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            TierOracles.Readable,
            "Each retained record that a replica lacks is in an object of the newest manifest.",
            "TierOracles"),
        PromiseRow.Oracle(
            TierOracles.Retained,
            "Only DeleteRecords and the retention of both tiers together delete remote records.",
            "TierOracles, RemoteRetention"),
        PromiseRow.Oracle(
            TierOracles.Tidy,
            "Segments move to the store after their lag and the faults, and each object there has an owner.",
            "TierOracles"),
        PromiseRow.Oracle(
            StoreIsGuarded.PromiseId,
            "Only a restored cluster has a conflict with its store, and it waits for a decision.",
            "StoreIsGuarded"),
    ];
}
