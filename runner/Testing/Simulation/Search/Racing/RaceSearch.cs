using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Exploring;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Adds the runs that hold threads to a search. The other runs stay as they would be without them.
/// </summary>
/// <remarks>
/// A further run holds the thread of the earlier access of a pair until the other thread has made the later
/// one, for at most 12 s. Some of these runs add a kill or a rebalance after the race, if Faults has
/// Services. That shows an offset which the race has spoiled. A service without a pair gets no further run.
/// </remarks>
internal sealed class RaceSearch
{
    private const int ExamplesMax = 3;
    private const int NewCaseOneIn = 4;    // of a strategy's runs; races show best in runs with few faults

    private readonly ClusterScenario _scenario;
    private readonly RacePairs _pairs;
    private readonly HoldPlanner _planner;
    private readonly OrderedDictionary<string, string> _packageOverlaps = [];    // by class
    private readonly List<ScenarioCase> _cases = [];    // the runs that have shown a pair
    private readonly IEnumerator<IEventChoice>? _strategy;
    private RunSchedule? _schedule;    // of a strategy's runs with new inputs and faults
    private bool _hasWatched;
    private string? _escape;    // of a run with holds, after which no further one is safe

    /// <param name="scenario">The test.</param>
    /// <param name="strategy">Chooses the threads, with one item for each run; null to aim holds.</param>
    public RaceSearch(ClusterScenario scenario, IEnumerator<IEventChoice>? strategy)
    {
        (_scenario, _strategy) = (scenario, strategy);
        RunsMax = Settings.RaceRunsMax;
        _pairs = new RacePairs(Settings.NoHoldsIn);
        _planner = new HoldPlanner(_pairs, Settings);
        Check = new RaceCheck(scenario, _pairs);
    }

    public RaceCheck Check { get; }

    public int RunCount { get; private set; }

    /// <summary>The runs of a strategy that had new inputs and faults.</summary>
    public int NewCaseCount { get; private set; }

    /// <summary>The counts of those runs, and the statements that all runs have come across.</summary>
    public RunTally Tally { get; } = new();

    /// <summary>The overlapping calls inside packages, which fail no run.</summary>
    public IEnumerable<string> PackageOverlaps => _packageOverlaps.Values;

    /// <inheritdoc cref="ScenarioSettings.RaceRunsMax"/>
    public int RunsMax { get; init; }

    private ScenarioSettings Settings => _scenario.Settings;

    private bool IsOn => RunsMax > 0 || _strategy is not null;

    /// <summary>Lets a run look for accesses that may race.</summary>
    public void Observe(ScenarioRun run) => run.Holds.Pairs = IsOn ? new SeenPairs() : null;

    /// <summary>Call for each ordinary run that has passed.</summary>
    public void Learn(Trial passed, int number)
    {
        _hasWatched |= IsOn && passed.Run.RunsPrograms;
        if (_strategy is not null)
        {
            (_schedule ??= new RunSchedule(Settings, passed.Case.Seed)).Learn(passed);
        }
        LearnPairs(passed, number);
    }

    /// <summary>
    /// Makes the runs that are due after so many ordinary ones. Returns the first true failure.
    /// </summary>
    public Trial? CatchUp(int ordinaryCount)
    {
        var isLastChance = _strategy is not null && ordinaryCount == Settings.MaxTest;
        while (_escape is null && (_pairs.All.Count > 0 || isLastChance)
            && RunCount < DueAfter(ordinaryCount))
        {
            var random = Prng.ForUse(_cases.FirstOrDefault()?.Seed ?? 0, new NodeId(RunCount), "holds");
            if ((_strategy is null ? RunAimed(random) : RunChosen(_strategy, random)) is not { } tried)
            {
                return null;
            }
            RunCount++;
            tried.Run.Holds.PackageOverlaps.ToList().ForEach(
                one => _packageOverlaps.TryAdd(one.Key, one.Value));
            if (tried.Key is not null && Confirm(tried) is { } failed)
            {
                return failed;
            }
        }
        return null;
    }

    /// <summary>Returns the lines that follow the summary of a pass.</summary>
    public IEnumerable<string> Notes()
    {
        if (NewCaseCount > 0)
        {
            yield return $"{NewCaseCount} of the strategy's {RunCount} runs had new inputs and faults.";
        }
        if (RunCount > 0 && _pairs.All.Count > 0)
        {
            yield return $"{CallWords.Count(RunCount, "further run")} held threads, and reversed "
                + $"{_pairs.All.Count(static pair => pair.WasMet)} of "
                + $"{CallWords.Count(_pairs.All.Count, "pair")} of accesses that may race.";
        }
        else if (_hasWatched && _pairs.All.Count == 0 && Settings.NoHoldsIn is [])
        {
            yield return "No run showed two threads that may race, so no run paused a thread.";
        }
        var untried = _pairs.All.Where(static pair => !pair.WasHeld)
            .OrderByDescending(static pair => pair.Interest)
            .Select(static pair => $"{pair}")
            .Distinct()
            .ToList();
        if (untried.Count > 0)
        {
            var isAtLimit = _strategy is null && RunCount == RunsMax;
            yield return $"Not shown: no run tried a race of {CallWords.Some(untried, ExamplesMax)}."
                + (isAtLimit ? " Raise RaceRunsMax for more." : "");
        }
        var delays =
            _planner.HarmfulDelaysMs.Select(static one => $"{CallWords.Time(one.Value)} in {one.Key.Place}");
        if (_planner.HarmfulDelaysMs.Count > 0)
        {
            yield return $"Not shown: holds of {CallWords.Some(delays, ExamplesMax)}. Such a delay fails the "
                + "test without a race, for example through a timeout.";
        }
    }

    /// <summary>Returns the warnings of a pass.</summary>
    public IEnumerable<string> Warnings()
    {
        var warnings = _pairs.UnusedExclusions.Select(static name =>
            $"NoHoldsIn has \"{name}\", but no thread would be held in an assembly, "
                + "class or method of that name.").ToList();
        if (_escape is not null)
        {
            warnings.Add($"The search for races ended early, because after a hold {_escape}");
        }
        if (_strategy is not null && _pairs.All.Count == 0)
        {
            warnings.Add("The strategy had nothing to choose, because no two threads shared memory, so its "
                + "runs varied only inputs and faults. Only services that RunProgram starts are watched.");
        }
        return warnings;
    }

    /// <summary>
    /// Spends the runs early, but keeps some for the pairs that only later faults show. The first ordinary
    /// run has too few inputs.
    /// </summary>
    private int DueAfter(int ordinaryCount)
    {
        var share = ordinaryCount == Settings.MaxTest ? 1 : (ordinaryCount - 1.0) / Settings.MaxTest;
        if (_strategy is not null)
        {
            return share == 1 ? int.MaxValue : ordinaryCount - 1;
        }
        return (int)(RunsMax * (share + Math.Sqrt(share)) / 2);
    }

    private Trial? RunAimed(Prng random) =>
        _planner.Next(random) is var (one, pairs) ? Run(one, pairs, choice: null, random) : null;

    private Trial? RunChosen(IEnumerator<IEventChoice> strategy, Prng random)
    {
        if (!strategy.MoveNext())
        {
            return null;
        }
        return _cases is [] || random.Chance(1, NewCaseOneIn)
            ? RunNewCase(strategy.Current)
            : Run(_planner.Calm(_cases[random.Below(_cases.Count)], random), [], strategy.Current, random);
    }

    /// <summary>Goes on where the ordinary runs end, while the strategy chooses the threads.</summary>
    private Trial RunNewCase(IEventChoice choice)
    {
        var number = Settings.MaxTest + NewCaseCount++;
        var (one, aimer) = _schedule!.Next(number);
        var tried = Trial.Of(_scenario, one, run =>
        {
            Observe(run);
            run.Holds.Chooser =
                _cases is [] ? null : new ThreadChooser(choice, _pairs.Sites, run.Holds.Begun);
            run.Aimed.Aimer = aimer;
        });
        _pairs.OnTried([], tried.Run.Holds.Begun);
        if (tried.Key is null)
        {
            Tally.Add(tried.Run.Journal.Tally);
            _schedule.Learn(tried);
            if (tried.Run.Holds.Begun is [])
            {
                LearnPairs(tried, number + 1);
            }
        }
        return tried;
    }

    private void LearnPairs(Trial passed, int number)
    {
        _pairs.OnVisitedWithoutHolds(passed.Run.Holds.VisitedSites);
        if (passed.Run.Holds.Pairs is { All.Count: > 0 } seen)
        {
            // The first run has not known how many services its faults could hit.
            var one = passed.Case;
            _cases.Add(one.Faults is [] ? one with { Machines = passed.Run.Services.Count } : one);
            _pairs.Learn(_cases[^1], number, seen);
        }
    }

    /// <param name="one">The run.</param>
    /// <param name="aimedAt">The pairs that its holds are for.</param>
    /// <param name="choice">Adds holds; null for none.</param>
    /// <param name="random">Draws the faults that follow races.</param>
    private Trial Run(ScenarioCase one, List<RacePair> aimedAt, IEventChoice? choice, Prng random)
    {
        // A redelivery can hide a loss, so no kill follows a pair's first reversal.
        var mayKill = aimedAt is [] or [{ WasMet: true }, ..];
        var turn = random.Below(6);
        var tried = Trial.Of(_scenario, one, run =>
        {
            Observe(run);
            var holds = run.Holds.Begun;
            run.Holds.Chooser = choice is null ? null : new ThreadChooser(choice, _pairs.Sites, holds);
            run.Aimed.Aimer = new AfterRaceAimer(holds, Settings.Faults, random)
            {
                AimsAtEarlyOffsets = mayKill,
                AimsAtAnyWork = mayKill && turn == 0,
                EndsWithRebalance = turn is 1 or 2,
            };
        });
        _pairs.OnTried(aimedAt, tried.Run.Holds.Begun);
        Tally.Expectations.AddStatements(tried.Run.Journal.Tally.Expectations);
        if (tried.Key is null)
        {
            _pairs.LearnFromHolds(tried);
        }
        return tried;
    }

    private Trial? Confirm(Trial failed)
    {
        if (failed.IsUncontrolled && (_strategy is null || failed.Run.Holds.Begun is not []))
        {
            _escape = failed.Run.World.Violation!.Promise.Words;
            return null;
        }
        var decisive = Check.ThroughDecisiveHold(failed);
        if (decisive.Run.Holds.Begun is [])
        {
            return decisive.PassesWithMoreTime(_scenario) ? null : decisive;
        }
        if (Check.IsTrueFailure(decisive))
        {
            return decisive;
        }
        _planner.OnHarmfulDelay(decisive.Run.Holds.Begun[^1]);
        return null;
    }
}
