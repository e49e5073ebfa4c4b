using System.Collections.Generic;

namespace Testbed.Maintenance.Planning;

/// <summary>The purpose of a plan.</summary>
internal sealed record BalanceGoal
{
    public const int TolerancePercentDefault = 10;

    /// <summary>The places to empty. If there is one, no other replica moves.</summary>
    public IReadOnlyList<DrainSource> Drains { get; init; } = [];

    /// <summary>
    /// The brokers that get replicas; null for all that are up. Without drains, the others are emptied.
    /// </summary>
    public IReadOnlyList<int>? Brokers { get; init; }

    /// <summary>The topics that may move; null for all. The bytes of other topics still count.</summary>
    public IReadOnlySet<string>? Topics { get; init; }

    /// <summary>If true, the plan evens out the number of replicas instead of their bytes.</summary>
    public bool IsByCount { get; init; }

    public bool IgnoresRacks { get; init; }

    /// <summary>How far the bytes of a broker may be from the mean.</summary>
    public int TolerancePercent { get; init; } = TolerancePercentDefault;
}
