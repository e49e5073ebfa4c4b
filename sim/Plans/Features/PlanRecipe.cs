using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Runs;

namespace Testbed.Sim.Plans;

/// <summary>Says how seeds become plans. A value that is null is chosen by each seed.</summary>
internal sealed record PlanRecipe
{
    /// <summary>Shorter runs reach rare branches less often than the required marks expect.</summary>
    private const long MsForMarks = 12_000;

    public SearchMode? Mode { get; init; }

    public long? DurationMs { get; init; }

    public int? ReplicasMax { get; init; }

    public int? ShardsMax { get; init; }

    public OrderShare Orders { get; init; }

    public TransactionShare Transactions { get; init; }

    public SecurityShare Security { get; init; }

    /// <summary>The features that every plan gets, instead of a random subset.</summary>
    public IReadOnlyList<PlanFeature>? Features { get; init; }

    /// <summary>The marks that a long enough sweep must reach.</summary>
    public IReadOnlyList<RequiredMark> Marks => DurationMs < MsForMarks || Features is { Count: > 0 } ? [] :
    [
        .. RequiredMarks.Of(Mode, Transactions, Security),
        .. this == new PlanRecipe() ? PlanFeatures.All.SelectMany(static feature => feature.Marks) : [],
    ];

    public Plan Draw(ulong seed)
    {
        var plan = PlanDraw.Of(seed, Mode, DurationMs, ReplicasMax, Orders, Transactions, Security);
        foreach (var feature in PlanFeatures.All.Where(feature => FlagAgainst(feature) is null))
        {
            var random = PlanDraw.Stream(seed, $"feature-{feature.Name}");
            var isDrawn = random.Chance(1, feature.OneIn);
            if ((Features?.Contains(feature) ?? isDrawn) && feature.AddTo(plan, random) is var added
                && added != plan)
            {
                plan = added with { Features = [.. plan.Features ?? [], feature.Name] };
            }
        }
        return ShardsMax is { } shardsMax ? PlanDraw.WithShards(plan, shardsMax) : plan;
    }

    /// <summary>Returns the flag that switches the feature off, or null.</summary>
    public string? FlagAgainst(PlanFeature feature) => feature switch
    {
        { Name: PlanFeatures.Damage } when Mode is not null => "--mode",
        { Name: PlanFeatures.Shards } when ShardsMax is not null => "--shards",
        { NeedsTransactions: true } when Transactions == TransactionShare.None => "--transactions none",
        { NeedsSecurity: true } when Security == SecurityShare.None => "--security none",
        _ => null,
    };
}
