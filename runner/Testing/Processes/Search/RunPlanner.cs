using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Relays;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Search;

/// <summary>
/// Chooses the fault of each run. It prefers calls with a rare trait, and faults that it has tried least.
/// Of three runs, the second takes a kind of fault that it has not tried, and the third hits the service's
/// handling of an earlier fault, as long as there are such choices. A fault that the service's requests point
/// to comes before all others.
/// </summary>
internal sealed class RunPlanner(TestOptions options, CallCensus census, Prng random)
{
    private const double WearAtTrait = 1.5;
    private const double WearOfEffect = 0.5;
    private const double LatePollShare = 0.05;
    private const int FirstBroadRun = 7;

    /// <summary>
    /// From this run on, every sixth run has a second fault during the recovery from the first.
    /// </summary>
    private const int FirstDoubleRun = 12;

    private readonly Dictionary<(CallEffect, bool), int> _uses = [];
    private readonly HashSet<string> _tried = [];
    private readonly HashSet<(CallEffect, bool IsAfter, string Target)> _met = [];
    private readonly HashSet<string> _kinds = [];
    private int _runCount;
    private int _flawCount;

    /// <summary>Returns the next run; null if no allowed fault fits any call.</summary>
    public RunCase? Next()
    {
        _runCount++;
        var ranked = Choices().OrderByDescending(static it => it.Rating).ToList();

        // A recurring hazard gets every sixth run. Its harm can depend on the input that it hits, so one run
        // is not enough, but most runs must remain for the faults.
        if (options.Hazards.Recurring.Count > 0 && (ranked is [] || _runCount % 6 == 1))
        {
            return NextFlawed();
        }
        if (ranked is [])
        {
            return null;
        }

        // Once each fault has been tried, all are tried again, because the timing differs between runs.
        if (ranked.TrueForAll(IsTried))
        {
            _tried.Clear();
        }
        var chosen = ranked.OrderByDescending(IsSuspected).ThenByDescending(UrgencyOf)
            .First(it => !IsTried(it));
        OnChosen(chosen);
        return chosen.Case;
    }

    /// <summary>A failure counts anew for each server and each way to fail, and for each statement.</summary>
    private static string KindOf(Choice it) => it.Fault switch
    {
        { Effect: CallEffect.Fail, IsAfter: true } => $"fail after {it.Seen.Item.Subject}",
        { Effect: CallEffect.Fail, How: ServerFailures.InPart } => $"fail in part {it.Seen.Target}",
        { Effect: CallEffect.Fail, How: CallFailure.Error } => $"fail {it.Seen.Target}",
        { Effect: CallEffect.Fail } => $"fail {it.Fault.How} {it.Seen.Item.Subject}",
        _ => $"{it.Fault.Effect}",
    };

    private static bool IsSuspected(Choice it) =>
        it.Seen.Way.Faults is [] && it.Seen.Choices.IsSuspected(it.Seen.Call, it.Fault);

    private bool IsTried(Choice it) => _tried.Contains($"{it.Case}");

    private bool HasMet(FaultCandidate seen, AtCall fault) =>
        _met.Contains((fault.Effect, fault.IsAfter, seen.Target));

    /// <summary>
    /// Runs with the test's partitions and with three take turns, so each kind gets about half of the runs.
    /// </summary>
    private (bool IsDue, bool HasWantedFaults, bool HasWantedPartitions) UrgencyOf(Choice it)
    {
        var (seen, isSecond) = (it.Seen, it.Seen.Way.Faults.Count > 0);
        var isDue = (_runCount % 3) switch
        {
            2 => !isSecond && !_kinds.Contains(KindOf(it)),
            0 => seen.IsOnErrorPath && !HasMet(seen, it.Fault)
                && it.Fault.Effect is CallEffect.Kill or CallEffect.Fail,
            _ => false,
        };
        var wantsSecond = _runCount >= FirstDoubleRun && _runCount % 6 == 0;
        return (isDue, wantsSecond == isSecond, isDue || seen.Way.Partitions is null == (_runCount % 2 == 1));
    }

    private List<Choice> Choices()
    {
        var all = new List<Choice>();
        foreach (var seen in census.Candidates)
        {
            var (name, share) = (census.NameOf(seen), census.IsLatePoll(seen) ? LatePollShare : 1);
            foreach (var (fault, weight) in seen.Choices.At(seen.Call))
            {
                var rating = share * weight * InterestOf(seen, fault) / WearOf(seen, fault);
                var aimed = fault with { Target = name.Target, Nth = name.Nth };
                all.Add(new(seen, aimed, rating * random.Between(90, 100)));
            }
        }
        return all;
    }

    private void OnChosen(Choice chosen)
    {
        var (seen, fault, _) = chosen;
        _tried.Add($"{chosen.Case}");
        _uses[(fault.Effect, fault.IsAfter)] = _uses.GetValueOrDefault((fault.Effect, fault.IsAfter)) + 1;
        _met.Add((fault.Effect, fault.IsAfter, seen.Target));
        _kinds.Add(KindOf(chosen));
        foreach (var trait in seen.OfCall)
        {
            trait.OnTried(SideOf(fault), fault.Effect);
        }
    }

    /// <summary>All inputs come at once, so that the further one shares a batch with others.</summary>
    private RunCase NextFlawed()
    {
        var flaw = options.Hazards.Recurring[_flawCount % options.Hazards.Recurring.Count];
        _flawCount++;
        return new(IsTrickle: false) { Hazards = [new(flaw, (int)random.Between(1, options.InputCount))] };
    }

    private static CallSide SideOf(AtCall fault) => fault.IsAfter ? CallSide.After : CallSide.Before;

    /// <summary>
    /// After the first runs, a fault that has not yet hit a kind of call and topic goes first.
    /// </summary>
    private double WearOf(FaultCandidate seen, AtCall fault)
    {
        var isNew = _runCount >= FirstBroadRun && !HasMet(seen, fault);
        var useCount = _uses.GetValueOrDefault((fault.Effect, fault.IsAfter));
        return (1 + (WearOfEffect * useCount)) * (isNew ? 1 : 2);
    }

    /// <summary>
    /// One call stands for all of its kind and topic, so that a common call gets each fault too.
    /// </summary>
    private double InterestOf(FaultCandidate seen, AtCall fault)
    {
        var target = seen.Traits[0];
        var ofTarget = OfCall(target) * target.CallsPerRun(census.BaselineCount);
        return Math.Max(ofTarget, seen.Traits.Max(OfCall));

        double OfCall(CallTrait it) =>
            it.InterestOf(SideOf(fault), fault.Effect, WearAtTrait, census.BaselineCount);
    }

    private sealed record Choice(FaultCandidate Seen, AtCall Fault, double Rating)
    {
        public RunCase Case => Seen.Way with { Faults = [.. Seen.Way.Faults, Fault] };
    }
}
