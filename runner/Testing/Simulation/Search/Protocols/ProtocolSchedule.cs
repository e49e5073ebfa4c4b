using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Chooses the runs for a test of a protocol.</summary>
/// <remarks>
/// Each run gets its own rules from <see cref="RuleDraw"/>, and a length that follows the protocol's timers.
/// Some bugs need a rare situation first, such as a truncated log, and further faults after it. So some runs
/// repeat an earlier one up to such a situation, and go on with new rules.
/// </remarks>
internal sealed class ProtocolSchedule(ScenarioSettings settings, ulong firstSeed) : IRunSchedule
{
    private const int RevisitOneIn = 3;
    private const int GentleRuns = 50;    // a bug that they find has a short story
    private const long RunStepsMin = 150;
    private const int RunStepsDoublings = 5;

    private readonly ProtocolHabits _habits = new();

    public ScenarioCase First =>
        new(firstSeed, 0, $"{settings.StartSize}") { Faults = [], MayReorder = false };

    public void Learn(Trial passed) => _habits.Learn(passed);

    public (ScenarioCase Case, Action<ScenarioRun> Aim) Choose(int number)
    {
        if (number == 0)
        {
            return (First, static _ => { });
        }
        var seed = firstSeed + (ulong)number;
        var random = Prng.ForUse(seed, NodeId.None, "protocol search");
        var isGentle = number < GentleRuns;
        var rules = new RuleDraw(_habits, settings.Faults, random).Rules(isGentle);
        var one = First with
        {
            Seed = seed,
            Inputs = $"{random.Between(settings.StartSize, Math.Max(settings.StartSize, settings.EndSize))}",
            DurationMs = DurationOf(random, _habits.CheapTimersMs[^1], isGentle),
            Steps = Drifts(random),
        };
        var fromMs = 0L;
        if (!isGentle && number % RevisitOneIn == 0 && RareSituation(random) is { } rare)
        {
            fromMs = rare.AtMs;
            one = rare.Case with
            {
                DurationMs = fromMs + one.DurationMs,
                Steps = [.. rare.Case.Steps.Where(it => it.AtMs <= fromMs)],
            };
            var (step, target, trigger, change) = rare.Situation;
            rules.AddRange(rules.Take(1).ToList().Select(rule =>
                new FaultRule(rule.Effect, step, target, trigger)
                {
                    Change = change, Share = 0.5, ForMs = rule.ForMs,
                }));
        }
        return (one, run => run.Protocol!.Faults.Aimer = new RuleAimer(rules, random) { FromMs = fromMs });
    }

    private long DurationOf(Prng random, long timerMs, bool isGentle)
    {
        var steps = RunStepsMin << random.Below(isGentle ? 2 : RunStepsDoublings + 1);
        var least = timerMs * random.Between(2, isGentle ? 4 : 10);
        return Math.Clamp((long)(steps / _habits.StepsPerMs), least, timerMs * 100);
    }

    /// <summary>Only the extremes are drawn, because they leave a lease the least margin.</summary>
    private List<AtStep> Drifts(Prng random) =>
        settings.Faults.HasFlag(ClusterFaults.Clocks) && random.Chance(1, 2)
            ? [.. _habits.Names.Select(name => Drift(name, isFast: random.Chance(1, 2)))]
            : [];

    private static AtStep Drift(string name, bool isFast) =>
        new(isFast ? StepEffect.FastClock : StepEffect.SlowClock, name, NodeStep.Add, "", 0);

    /// <summary>Takes the rarest of a few.</summary>
    private SeenSituation? RareSituation(Prng random) => _habits.Situations is [_, ..] all
        ? Enumerable.Range(0, 4 << random.Below(4)).Select(_ => all[random.Below(all.Count)])
            .MinBy(static one => one.Runs)
        : null;
}
