using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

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

    public long FailedCalls { get; set; }

    public long Deployments { get; set; }

    /// <summary>The exceptions with which faults have made services end.</summary>
    public HashSet<(string Service, string Exception)> Endings { get; } = [];

    /// <summary>Null unless the test runs a protocol of its own.</summary>
    public ProtocolTally? Protocol { get; set; }

    public CoverageGaps Gaps { get; } = new();

    public ExpectationTally Expectations { get; } = new();

    public SuspectNames Names { get; } = new();

    /// <summary>Further lines for the summary, as about settings that a connector ignores.</summary>
    public SortedSet<string> Remarks { get; } = new(StringComparer.Ordinal);

    /// <summary>Like <see cref="Remarks"/>, but they may explain a failure, which shows them too.</summary>
    public SortedSet<string> Suspicions { get; } = new(StringComparer.Ordinal);

    /// <summary>The events of the simulator. With <see cref="Turns"/>, they measure the cost.</summary>
    public long Events { get; set; }

    /// <summary>How often the simulator has passed control to another thread.</summary>
    public long Turns { get; set; }

    /// <summary>The virtual time.</summary>
    public long Ticks { get; set; }

    public void Add(RunTally other)
    {
        Ticks += other.Ticks;
        Events += other.Events;
        Turns += other.Turns;
        Faults += other.Faults;
        FaultsAtWork += other.FaultsAtWork;
        Crashes += other.Crashes;
        Rebalances += other.Rebalances;
        Redeliveries += other.Redeliveries;
        LostResponses += other.LostResponses;
        FailedCalls += other.FailedCalls;
        Deployments += other.Deployments;
        if (other.Protocol is not null)
        {
            (Protocol ??= new()).Add(other.Protocol);
        }
        Endings.UnionWith(other.Endings);
        Gaps.Add(other.Gaps);
        Expectations.Add(other.Expectations);
        Names.Add(other.Names);
        Remarks.UnionWith(other.Remarks);
        Suspicions.UnionWith(other.Suspicions);
    }

    /// <summary>Returns the lines that follow the summary of a pass.</summary>
    /// <param name="stated">The statements that the test's own code can reach.</param>
    public IEnumerable<string> Notes(IEnumerable<Statement> stated) => Endings
        .GroupBy(static one => one.Service)
        .Select(static same => $"{same.Key} was started again after a fault had ended it with "
            + $"{CallWords.Some(same.Select(static one => one.Exception))}.")
        .Concat(Expectations.Lines([.. stated.Union(Gaps.Programs.SelectMany(static one => one.Stated))]))
        .Concat(Gaps.Lines())
        .Concat(Remarks)
        .Concat(Suspicions);

    public override string ToString() => Protocol?.ToString() ?? CallWords.List(
    [
        CallWords.Count(Crashes, "crash", "crashes"),
        CallWords.Count(Rebalances, "rebalance"),
        CallWords.Count(Redeliveries, "redelivery", "redeliveries"),
        CallWords.Count(Deployments, "deployment"),
        CallWords.Count(FailedCalls, "failed call"),
        CallWords.Count(LostResponses, "lost response"),
    ]);
}
