using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Xunit;

namespace Testbed.Tests.Sim.Faults;

/// <summary>Runs a small plan with faults and records observations of it.</summary>
internal sealed class FaultBench : IMessageWatcher
{
    private readonly List<string> _lines = [];

    public FaultBench(params IReadOnlyList<Fault> faults)
        : this(SmallPlan.With(faults))
    {
    }

    public FaultBench(Plan plan)
    {
        Run = new PlanRun(plan);
        World.Trace.ReadLines(_lines.Add, TraceDetail.Operations);
        World.Trace.AddMessageWatcher(this);
    }

    public PlanRun Run { get; }

    public World World => Run.World;

    public SimNode Broker => World.Node(new NodeId(SmallPlan.Broker));

    /// <summary>All messages that arrived, with the time they took.</summary>
    public List<(NetworkMessage Message, Instant LeftAt, long TookMs)> Messages { get; } = [];

    /// <summary>Runs the plan to its end and returns the values sampled at the given times.</summary>
    public IReadOnlyList<T> See<T>(Func<T> look, params IReadOnlyList<long> atMs)
    {
        var seen = new List<T>();
        foreach (var ms in atMs)
        {
            World.At(new Instant(0).PlusMs(ms), () => seen.Add(look()));
        }
        Assert.Null(Run.Run().Violation);
        return seen;
    }

    /// <summary>Lines of the trace that have all these words, up to a time.</summary>
    public int Count(long untilMs, params string[] words) => _lines.Count(line =>
        double.Parse(line.AsSpan(0, 14)) * 1_000 <= untilMs
        && words.All(word => line.Contains(word, StringComparison.Ordinal)));

    public void OnSent(World world, in NetworkMessage message)
    {
        // When it arrives it tells when it left.
    }

    public void OnReceived(World world, in NetworkMessage message, Instant leftAt) =>
        Messages.Add((message, leftAt, world.Now.MsSince(leftAt)));
}
