namespace Testbed.Sim.Plans;

/// <summary>
/// An admin client that changes a topic while other clients use it. All guarantees must still hold. The topic
/// may also be __consumer_offsets, which plans do not list.
/// </summary>
public abstract record OperatorPlan : ClientPlan
{
    /// <summary>Longest pause between two requests.</summary>
    public long PauseMsMax { get; init; } = 1_000;
}
