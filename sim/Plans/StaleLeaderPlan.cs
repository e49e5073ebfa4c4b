namespace Testbed.Sim.Plans;

/// <summary>
/// A client that poses as a partition's leader and sends the controllers ISR changes with an outdated
/// partition epoch.
/// </summary>
public sealed record StaleLeaderPlan : ClientPlan
{
    /// <summary>Longest pause between two requests.</summary>
    public long PauseMsMax { get; init; } = 1_000;
}
