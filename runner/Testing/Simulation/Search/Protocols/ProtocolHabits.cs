using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Protocols;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>What the runs so far have shown of a protocol: its nodes, its steps and its timers.</summary>
internal sealed class ProtocolHabits
{
    private const int SituationsMax = 2_000;    // random fields of messages could make ever new ones
    private const long TimerMsDefault = 100;
    private const long StepsPerTimerMax = 5_000;    // a longer timer would make all runs slow

    private readonly OrderedDictionary<StepSituation, SeenSituation> _situations = [];
    private readonly SortedDictionary<int, (long Ms, int Runs)> _timers = [];    // by power of two
    private long _steps;
    private long _ms;

    public int RunCount { get; private set; }

    public IReadOnlyList<string> Names { get; private set; } = [];

    public bool ReadsWallClock { get; private set; }

    public IReadOnlyList<SeenSituation> Situations => _situations.Values;

    public double StepsPerMs => (double)Math.Max(_steps, 1) / Math.Max(_ms, 1);

    /// <summary>
    /// The lengths of the usual timers, shortest first, and never none. Rare ones are left out, because a
    /// backoff grows with the faults, which would then grow with it.
    /// </summary>
    public List<long> CheapTimersMs
    {
        get
        {
            var all = _timers.Values.Where(one => one.Runs * 3 >= RunCount).Select(static one => one.Ms);
            var cheap = all.Where(ms => ms * StepsPerMs <= StepsPerTimerMax).ToList();
            return cheap is [] ? [all.FirstOrDefault(TimerMsDefault)] : cheap;
        }
    }

    public void Learn(Trial trial)
    {
        var run = trial.Run.Protocol!;
        RunCount++;
        _ms += Math.Min(trial.Plan.DurationMs, run.Faults.ElapsedMs);
        Names = run.Machines.Count > Names.Count ? [.. run.Machines.Select(static one => one.Name)] : Names;
        ReadsWallClock |= run.Census.ReadsWallClock;
        foreach (var (power, ms) in run.Census.TimersMs.Index().Where(static one => one.Item > 0))
        {
            var known = _timers.GetValueOrDefault(power);
            _timers[power] = (Math.Max(known.Ms, ms), known.Runs + 1);
        }
        foreach (var (situation, count) in run.Census.Steps)
        {
            var known = _situations.GetValueOrDefault(situation);
            var (steps, runs) = ((known?.Steps ?? 0) + count.Value, (known?.Runs ?? 0) + 1);
            if (known is not null || _situations.Count < SituationsMax)
            {
                _situations[situation] = new SeenSituation(situation, steps, runs, trial.Case, count.FirstMs);
            }
            _steps += count.Value;
        }
    }

    /// <summary>Returns the rule with a share at which an average run gets so many of its faults.</summary>
    public FaultRule Dosed(FaultRule rule, double faults, double shareMax)
    {
        var steps = _situations.Values.Where(one => rule.Matches(one.Situation)).Sum(static one => one.Steps);
        return rule with { Share = Math.Min(shareMax, faults * RunCount / Math.Max(steps, 1)) };
    }
}

/// <summary>A situation, how often it has come, and the latest run that has reached it.</summary>
/// <param name="Situation">The situation.</param>
/// <param name="Steps">Its steps in all runs.</param>
/// <param name="Runs">The runs that had it.</param>
/// <param name="Case">The latest of those runs.</param>
/// <param name="AtMs">When that run first came to it.</param>
internal sealed record SeenSituation(
    StepSituation Situation, long Steps, int Runs, ScenarioCase Case, long AtMs);
