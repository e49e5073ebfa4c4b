using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Removes faults, the order of events and tasks, and inputs, as long as a failure stays. Each removal
/// renumbers the calls, so the aimed faults look for their calls again during the run.
/// </summary>
internal sealed class CaseShrinker(ClusterScenario scenario, Trial failed, int runsMax)
{
    private const long ShortMs = 100;

    private readonly HashSet<string> _tried = [];
    private readonly string? _key = failed.Key;
    private Trial _smallest = failed with
    {
        Case = failed.Case with
        {
            Faults =
            [
                .. failed.Plan.Faults.Where(static one => one is not (AtCall or HeldThread))
                    .Select(static one => one.Id),
            ],
            MayReorder = failed.Plan.Order is not null,
        },
    };

    /// <summary>The call that an aimed fault hits, among those with its kind and target.</summary>
    private enum Match
    {
        First,
        SameRecord,
        SameSituation,
        SameNumber,
    }

    /// <summary>A further condition for a smaller run that has the same failure.</summary>
    public Predicate<Trial> Accepts { get; init; } = static _ => true;

    public int RunCount { get; private set; }

    private ScenarioCase Case => _smallest.Case;

    private bool MayTry => RunCount < runsMax;

    public Trial Shrink()
    {
        for (var before = ""; before != $"{Case}";)
        {
            before = $"{Case}";
            while (FewerFaults().Any(one => Try(one, Match.SameNumber)
                || (one.Aimed.Count > 0 && (Try(one, Match.SameRecord) || Try(one, Match.SameSituation)))))
            {
            }
            while (MilderFaults().Any(one => Try(one, Match.SameNumber)))
            {
            }
            var match = Enum.GetValues<Match>().First(
                one => one == Match.SameNumber || (Case.Aimed.Count > 0 && Try(Case, one)));
            while (scenario.Inputs.Simpler(Case.Seed, Case.Inputs).TakeWhile(_ => MayTry)
                .Any(recipe => Try(Case with { Inputs = recipe }, match)))
            {
            }
        }
        return _smallest;
    }

    private IEnumerable<ScenarioCase> FewerFaults()
    {
        var (one, ids) = (Case, Case.Faults!);
        var plain = one with { Faults = [], Aimed = [] };
        IEnumerable<ScenarioCase> all =
        [
            plain,
            .. FewerAimed(one.Aimed).Select(aimed => plain with { Aimed = aimed }),
            one with { Aimed = [] },
            one with { Faults = [] },
            .. one.Aimed.Reverse().Select(fault => one with { Aimed = [.. one.Aimed.Except([fault])] }),
            .. ids.Select(id => one with { Faults = [.. ids.Except([id])] }),
            .. FewerHolds(one.Holds).Select(holds => one with { Holds = holds }),
            one with { MayReorder = false },
            one with { ShufflesTasks = false },
            one with { InputPartitions = 0 },
            one with { HasOffsetGaps = false },
            one with { HasBacklog = false },
        ];
        return all.Where(other => $"{other}" != $"{one}");
    }

    /// <summary>Keeps one fault at a time. Of a storm, it removes ever smaller parts instead.</summary>
    private static IEnumerable<List<AtCall>> FewerAimed(IReadOnlyList<AtCall> faults) =>
        faults.Count <= RareCallAimer.FaultsMax
            ? faults.Select(static fault => new List<AtCall> { fault })
            : from partCount in Enumerable.Range(1, 3).Select(static power => 1 << power)
              from removed in faults.Chunk((faults.Count + partCount - 1) / partCount).Reverse()
              select faults.Except(removed).ToList();

    /// <summary>Removes the holds of one site at a time, and then each half.</summary>
    private static IEnumerable<List<HeldThread>> FewerHolds(IReadOnlyList<HeldThread> holds) => holds
        .GroupBy(static hold => hold.Site, static (_, same) => same)
        .Concat(holds.Chunk(Math.Max(holds.Count / 2, 1)))
        .Select(removed => holds.Except(removed).ToList());

    /// <summary>A short fault has fewer side effects to tell, and a kill is simpler than a hang.</summary>
    private static AtCall Milder(AtCall fault) => fault switch
    {
        { Effect: CallEffect.Fail } => fault with { Repeats = 0 },
        { Effect: CallEffect.Deploy } => fault with { How = default },
        { Effect: CallEffect.Outage } when AtCall.IsToDependency(fault.Call) =>
            fault with { Effect = CallEffect.Fail, ForMs = 0 },

        // A kill after the previous record needs one input less.
        { Effect: CallEffect.Kill, Call: ServiceCallKind.Produce, IsAfter: false, Nth: > 1 } =>
            fault with { IsAfter = true, Nth = fault.Nth - 1 },
        { Effect: CallEffect.Kill } or { ForMs: <= ShortMs } => fault,
        { Effect: CallEffect.Hang } => fault with { Effect = CallEffect.Kill, ForMs = ShortMs },
        _ => fault with { ForMs = ShortMs },
    };

    private IEnumerable<ScenarioCase> MilderFaults() =>
        from fault in Case.Aimed
        let milder = Milder(fault)
        where milder != fault
        select Case with { Aimed = [.. Case.Aimed.Select(one => one == fault ? milder : one)] };

    private bool Try(ScenarioCase one, Match match)
    {
        if (!MayTry || !_tried.Add($"{one} {match}"))
        {
            return false;
        }
        RunCount++;
        var hits = _smallest.Run.Aimed.Hits.FindAll(hit => one.Aimed.Contains(hit.Fault));
        var tried = match == Match.SameNumber
            ? Trial.Of(scenario, one)
            : Trial.Of(scenario, one with { Aimed = [] }, run => run.Aimed.Aimer = new Finder(hits, match));
        var isKept = tried.Key == _key && Accepts(tried);
        _smallest = isKept ? tried : _smallest;
        return isKept;
    }

    /// <summary>Repeats the faults of an earlier run, in their order, at the first matching calls.</summary>
    private sealed class Finder(List<CallHit> hits, Match match) : IAimer
    {
        public AtCall? Choose(ServiceCall call, bool isAfter) =>
            hits.ElementAtOrDefault(call.Host.Aimed.Hits.Count) is { Fault: var fault } hit
            && (hit.Situation.Target, fault.IsAfter) == (call.Situation.Target, isAfter)
            && fault.Node == AtCall.TestNode == call.Host.Calls.IsOfTest
            && match switch
            {
                Match.SameRecord => hit.Subject == call.Subject,
                Match.SameSituation =>
                    (hit.Situation.Site, hit.Situation.Pair) == (call.Situation.Site, call.Situation.Pair),
                _ => true,
            }
                ? fault with { Node = call.Node, Nth = call.Nth }
                : null;
    }
}
