using System.Collections.Immutable;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>Lists the features of generated plans, in the order in which they are added.</summary>
internal static class PlanFeatures
{
    public const string Damage = "damage";
    public const string Shards = "shards";
    public const int ShardsMax = 4;

    public static ImmutableArray<PlanFeature> All { get; } =
    [
        new(Damage, OneIn: 10, FaultSchedule.AddDamage),

        // The shape of the cluster, and its operators

        // Groups and transactions

        // Producers and consumers

        // Settings and limits
        new("only-churn", OneIn: 10, ChurnDraw.Replace) { NeedsTransactions = true },
        new("churn", OneIn: 5, ChurnDraw.AddTo) { Marks = [new("client.read-compared-with-files", 500)] },
        new("extreme-settings", OneIn: 3, SettingsDraw.AddExtremes) { Marks = [new("key-map-full", 1_000)] },
        new("dynamic-settings", OneIn: 4, SettingsDraw.AddChanges)
        {
            Marks = [new("client.broker-reconfigured", 500)],
        },
        new("knobs", OneIn: 2, PlanKnobs.AddTo),
        new(SpoiledFiles.Named, OneIn: 5, SpoiledFiles.AddTo) { Marks = [new("snapshot-refused", 1_000)] },

        new(Shards, OneIn: 2, static (plan, _) => PlanDraw.WithShards(plan, ShardsMax)),

        // Faults
    ];
}
