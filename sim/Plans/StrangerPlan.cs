namespace Testbed.Sim.Plans;

/// <summary>
/// A client that poses as a controller and requests votes with a wrong cluster id or directory id.
/// </summary>
public sealed record StrangerPlan : ClientPlan
{
    /// <summary>Longest pause between two requests.</summary>
    public long PauseMsMax { get; init; } = 1_000;
}
