using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Makes runs with the same kinds of faults at the same kinds of steps as a failure, but with other timing.
/// They find that failure again after an edit, and often find it with fewer faults.
/// </summary>
/// <param name="scenario">The test.</param>
/// <param name="failed">The failure.</param>
/// <param name="lengthMs">The least time for faults. Shrinking leaves no time after the last one.</param>
internal sealed class SimilarRuns(ClusterScenario scenario, ScenarioCase failed, long lengthMs)
{
    private readonly Prng _random = Prng.ForUse(failed.Seed, NodeId.None, "similar runs");

    /// <summary>Has learned all runs that were made here.</summary>
    public ProtocolHabits Habits { get; } = new();

    /// <summary>Whether a run may have another seed, which also gives it other inputs.</summary>
    public bool VariesSeed { get; init; }

    private ulong NextSeed => failed.Seed + (ulong)(VariesSeed ? Habits.RunCount : 0);

    /// <summary>Makes a run with all kinds of the failure's faults.</summary>
    public Trial Next(int faultsMax) => Like(failed.Steps, faultsMax, prepare: null);

    /// <summary>Leaves some kinds out, because a fault may only have set the timing for the others.</summary>
    public Trial Fewer(int faultsMax, Action<ScenarioRun> prepare)
    {
        var kinds = failed.Steps.Select(KindOf).Distinct().ToList();
        var keptOutOf4 = (int)_random.Between(1, 4);
        var kept = kinds.FindAll(_ => _random.Chance(keptOutOf4, 4));
        kept.Add(kinds[_random.Below(kinds.Count)]);
        return Like([.. failed.Steps.Where(one => kept.Contains(KindOf(one)))], faultsMax, prepare);
    }

    /// <summary>Makes a run of that length with new rules, which may fail in a simpler way.</summary>
    public Trial Other(int faultsMax, Action<ScenarioRun> prepare)
    {
        var rules = new RuleDraw(Habits, scenario.Settings.Faults, _random).Rules(_random.Chance(1, 2));
        var aimer = new RuleAimer(rules, new Prng(_random.Next())) { FaultsMax = faultsMax };
        return Run(failed with { Seed = NextSeed, Steps = [] }, aimer, prepare);
    }

    private Trial Like(IReadOnlyList<AtStep> faults, int faultsMax, Action<ScenarioRun>? prepare)
    {
        var (drifts, others) = (faults.Where(IsDrift).ToList(), faults.Where(IsTimed).ToList());
        var kept = _random.Chance(1, 2) ? [] : others[.._random.Below(others.Count + 1)];
        var rules = others.Skip(kept.Count).GroupBy(KindOf).Select(same => RuleOf([.. same])).ToList();
        var aimer = new RuleAimer(rules, new Prng(_random.Next()))
        {
            FromMs = kept is [.., var last] ? last.AtMs + 1 : 0, FaultsMax = faultsMax,
        };
        var one = failed with
        {
            Seed = kept is [] ? NextSeed : failed.Seed,
            Steps = [.. drifts, .. kept],
            DurationMs = Math.Max(failed.DurationMs ?? 1, lengthMs) * _random.Between(1, 2),
        };
        return Run(one, aimer, prepare);
    }

    private Trial Run(ScenarioCase one, RuleAimer aimer, Action<ScenarioRun>? prepare)
    {
        var trial = Trial.Of(scenario, one, run =>
        {
            run.Protocol!.Faults.Aimer = aimer;
            prepare?.Invoke(run);
        });
        Habits.Learn(trial);
        return trial;
    }

    private static (StepEffect, NodeStep, string) KindOf(AtStep one) => (one.Effect, one.Step, one.Target);

    private static bool IsDrift(AtStep fault) => fault.Step == NodeStep.Add;

    private static bool IsTimed(AtStep fault) => !IsDrift(fault);

    private FaultRule RuleOf(List<AtStep> same)
    {
        var fault = same[_random.Below(same.Count)];
        var rule = new FaultRule(fault.Effect, fault.Step, fault.Target, null)
        {
            ForMs = fault.ForMs << _random.Below(2),    // shrinking has left it barely long enough
        };
        var situations = Habits.Situations.Where(one => rule.Matches(one.Situation)).ToList();
        if (situations is not [] && _random.Chance(1, 2))
        {
            rule = rule with { Trigger = situations[_random.Below(situations.Count)].Situation.Trigger };
        }
        return Habits.Dosed(rule, same.Count << _random.Below(3), shareMax: 0.6);
    }
}
