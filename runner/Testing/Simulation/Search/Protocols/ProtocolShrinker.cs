using System;
using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Protocols;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Removes faults and inputs from a protocol's failed run, as long as the failure stays.</summary>
/// <remarks>
/// Lists of faults are reduced as in delta debugging. That alone leaves many faults which only set the timing
/// for the others, so the shrinker also looks for the failure in <see cref="SimilarRuns"/> with fewer faults.
/// </remarks>
internal sealed class ProtocolShrinker(ClusterScenario scenario, Trial failed, int runsMax)
{
    private const int SimilarRunsMax = 800;    // in a row without success
    private const int ManyFaults = 6;    // a longer story is worth all runs
    private const int PiecesMax = 32;
    private const long PatienceMsMin = 10_000;
    private const int PatienceInTimers = 30;

    private readonly HashSet<string> _tried = [];
    private readonly Trial _failed = failed;
    private Trial _smallest = failed;
    private long _patienceMs = ProtocolRun.PatienceMsDefault;

    /// <inheritdoc cref="CaseShrinker.Accepts"/>
    public Predicate<Trial> Accepts { get; init; } = static _ => true;

    public int RunCount { get; private set; }

    private ScenarioCase Case => _smallest.Case;

    private bool MayTry => RunCount < runsMax;

    public Trial Shrink()
    {
        // A run that never finishes costs ten minutes of heartbeats, so only the result waits that long.
        var timerMs = _failed.Run.Protocol!.Census.TimersMs.Max();
        _patienceMs = Math.Clamp(PatienceInTimers * timerMs, PatienceMsMin, _patienceMs);
        Reduce();
        _patienceMs = ProtocolRun.PatienceMsDefault;
        if (_smallest.Run.World.Violation!.Promise.Id != ScenarioPromises.Finishes
            || Keep(Trial.Of(scenario, Case)))
        {
            return _smallest;
        }
        _smallest = _failed;
        _tried.Clear();
        RunCount /= 2;
        Reduce();
        return _smallest;
    }

    private void Reduce()
    {
        do
        {
            RemoveFaults();
            JoinLosses();
            EndEarly();
        }
        while (FindSmaller());
        for (var before = ""; before != $"{Case}";)
        {
            before = $"{Case}";
            while (scenario.Inputs.Simpler(Case.Seed, Case.Inputs).TakeWhile(_ => MayTry)
                .Any(recipe => Try(Case with { Inputs = recipe })))
            {
            }
            for (var index = 0; index < Case.Steps.Count; index++)
            {
                while (index < Case.Steps.Count && Milder(Case.Steps[index]).Any(one => TryAt(index, one)))
                {
                }
            }
            RemoveFaults(piecesMax: int.MaxValue);
            EndEarly();
        }
    }

    private void RemoveFaults(int piecesMax = PiecesMax)
    {
        foreach (var effect in Case.Steps.Select(static one => one.Effect).Distinct().ToList())
        {
            Try(Case with { Steps = [.. Case.Steps.Where(one => one.Effect != effect)] });
        }

        // If so many faults resist, each removal upsets the timing, and another run is the better start.
        for (var size = Case.Steps.Count; size > Case.Steps.Count / piecesMax; size /= 2)
        {
            for (var at = 0; at < Case.Steps.Count;)
            {
                var rest = Case.Steps.Take(at).Concat(Case.Steps.Skip(at + size));
                at += Try(Case with { Steps = [.. rest] }) ? 0 : size;
            }
        }
    }

    /// <summary>Replaces the faults of single messages on a link with one outage.</summary>
    private void JoinLosses()
    {
        var links = Case.Steps.Where(static one => one.Effect <= StepEffect.LoseType)
            .GroupBy(static one => (one.Name, one.Peer, one.Target), static (_, same) => same.ToList())
            .Where(static same => same.Count > 1);
        foreach (var same in links.ToList())
        {
            var first = same[0];
            var outage = first with
            {
                Effect = StepEffect.LoseType,
                ForMs = same.Max(static one => one.AtMs + one.ForMs) + 1 - first.AtMs,
                Side = [first.Name],
                Others = [first.Peer],
            };
            var rest = Case.Steps.Where(one => one.Effect > StepEffect.LoseType
                || (one.Name, one.Peer, one.Target) != (first.Name, first.Peer, first.Target));
            Try(Case with { Steps = [.. rest, outage] });
        }
    }

    /// <summary>Ends RunWithFaults with the last fault, or else just after the failure.</summary>
    private void EndEarly() => _ = new[]
        {
            Case.Steps.Select(static one => one.AtMs).DefaultIfEmpty().Max() + 1,
            _smallest.Run.Protocol!.Faults.ElapsedMs + 1,
        }
        .Any(ms => ms < _smallest.Plan.DurationMs && Try(Case with { DurationMs = ms }));

    /// <summary>Looks for the same failure in other runs, and reduces each of them.</summary>
    private bool FindSmaller()
    {
        var best = _smallest;
        var similar = new SimilarRuns(scenario, Case, 0) { VariesSeed = !Case.Inputs.Contains('/') };
        similar.Habits.Learn(best);

        // A third of the runs is left for the inputs and the milder faults.
        var end = Case.Steps.Count > ManyFaults ? runsMax : RunCount + SimilarRunsMax;
        while (RunCount < Math.Min(end, runsMax * 2 / 3) && best.Case.Steps.Count > 1)
        {
            var faultsMax = Math.Min(2 * best.Case.Steps.Count, PiecesMax - 1);
            if (Keep(++RunCount % 3 == 0 ? similar.Other(faultsMax, Hurry) : similar.Fewer(faultsMax, Hurry)))
            {
                RemoveFaults();
                if (SizeOf(_smallest).CompareTo(SizeOf(best)) < 0)
                {
                    return true;
                }
                _smallest = best;
            }
        }
        return false;
    }

    /// <summary>Counts the binary digits of the messages, so that a slight gain does not count.</summary>
    private static (int Faults, int Digits) SizeOf(Trial trial) =>
        (trial.Case.Steps.Count, BitOperations.Log2((ulong)trial.Run.Protocol!.Tally.Messages));

    private static IEnumerable<AtStep> Milder(AtStep fault)
    {
        IEnumerable<AtStep?> all =
        [
            fault.Skip > 0 ? fault with { Skip = 0 } : null,
            fault.Effect == StepEffect.PowerCut ? fault with { Effect = StepEffect.Kill } : null,
            fault.Effect == StepEffect.Delay ? fault with { Effect = StepEffect.Lose, ForMs = 0 } : null,
            .. fault.Side.Where(_ => fault.Side.Count > 1)
                .Select(name => fault with { Side = [.. fault.Side.Where(one => one != name)] }),
            fault is { ForMs: > 1, Effect: not StepEffect.OldMessage }
                ? fault with { ForMs = fault.ForMs / 2 }
                : null,
        ];
        return all.OfType<AtStep>();
    }

    private bool TryAt(int index, AtStep fault) =>
        Try(Case with { Steps = [.. Case.Steps.Select((one, at) => at == index ? fault : one)] });

    private bool Try(ScenarioCase one)
    {
        if (!MayTry || $"{one}" is var text && (text == $"{Case}" || !_tried.Add(text)))
        {
            return false;
        }
        RunCount++;
        return Keep(Trial.Of(scenario, one, Hurry));
    }

    private void Hurry(ScenarioRun run) => run.Protocol!.PatienceMs = _patienceMs;

    private bool Keep(Trial tried)
    {
        var isKept = tried.Key == _failed.Key && Accepts(tried);
        _smallest = isKept ? tried : _smallest;
        return isKept;
    }
}
