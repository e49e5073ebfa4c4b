namespace Testbed.Sim.Plans;

/// <summary>A client that repeatedly deletes the oldest records of a topic (DeleteRecords).</summary>
public sealed record DeleterPlan : ClientPlan
{
    /// <summary>Longest pause between two deletions.</summary>
    public long PauseMsMax { get; init; } = 2_000;
}
