namespace Testbed.Testing.Simulation;

/// <summary>Counts what the services went through, in one run or in all runs of a test.</summary>
internal sealed class RunTally
{
    public long Faults { get; set; }

    /// <summary>The faults that were aimed at a call, or began within a second of one.</summary>
    public long FaultsAtWork { get; set; }

    public long Crashes { get; set; }

    public long Rebalances { get; set; }

    public long Redeliveries { get; set; }

    public long LostResponses { get; set; }

    public void Add(RunTally other)
    {
        Faults += other.Faults;
        FaultsAtWork += other.FaultsAtWork;
        Crashes += other.Crashes;
        Rebalances += other.Rebalances;
        Redeliveries += other.Redeliveries;
        LostResponses += other.LostResponses;
    }

    public override string ToString() => CallWords.List(
    [
        CallWords.Count(Crashes, "crash", "crashes"),
        CallWords.Count(Rebalances, "rebalance"),
        CallWords.Count(Redeliveries, "redelivery", "redeliveries"),
        CallWords.Count(LostResponses, "lost response"),
    ]);
}
