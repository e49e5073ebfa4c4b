using System;
using System.Collections.Generic;
using System.Numerics;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>Counts the steps and timers of a run, from which the search learns where to aim.</summary>
internal sealed class StepCensus
{
    private const long TimerMsMax = 3_600_000;

    /// <summary>The steps inside RunWithFaults, in the order of their first occurrence.</summary>
    public OrderedDictionary<StepSituation, StepCount> Steps { get; } = [];

    /// <summary>The longest timer of each power of two, in milliseconds; 0 if there was none.</summary>
    public long[] TimersMs { get; } = new long[BitOperations.Log2(TimerMsMax) + 1];

    public bool ReadsWallClock { get; set; }

    public void OnTimer(TimeSpan time)
    {
        if ((long)time.TotalMilliseconds is > 0 and <= TimerMsMax and var ms)
        {
            ref var longest = ref TimersMs[BitOperations.Log2((ulong)ms)];
            longest = Math.Max(longest, ms);
        }
    }

    public void OnStep(StepSituation situation, long atMs)
    {
        if (!Steps.TryGetValue(situation, out var count))
        {
            Steps[situation] = count = new StepCount(atMs);
        }
        count.Value++;
    }
}

/// <summary>
/// Tells steps apart for the search. A new leader's first Append is rare among its heartbeats, but only that
/// one is sent while it handles a Vote.
/// </summary>
/// <param name="Step">The kind of the step.</param>
/// <param name="Target">See <see cref="AtStep.Target"/>.</param>
/// <param name="Trigger">See <see cref="NodeIncarnation.Trigger"/>.</param>
/// <param name="Change">See <see cref="NodeIncarnation.Change"/>.</param>
internal readonly record struct StepSituation(NodeStep Step, string Target, string Trigger, int Change);

/// <summary>How often a run has been in a situation, and when for the first time.</summary>
internal sealed class StepCount(long firstMs)
{
    public long FirstMs => firstMs;

    public long Value { get; set; }
}
