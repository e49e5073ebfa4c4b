using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Sim.Faults;
using Testbed.Testing.Processes.Runs;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Testing.Processes.Search;

/// <summary>Searches for a fault that changes what a service writes without faults.</summary>
internal sealed class ServiceSearch : ISearchSteps<TestFailure>
{
    private const int FailuresMax = 3;

    /// <summary>
    /// Many bugs show in these first runs, and their stories are simpler with one partition.
    /// </summary>
    private const int RunsBeforeMorePartitions = 3;

    /// <summary>A longer search tries the hazards after these runs, before a budget can end it.</summary>
    private const int RunsBeforeRisks = 30;

    private readonly RunStarter _starter;
    private readonly TestOutcome _outcome;
    private readonly SearchBudget _budget;
    private readonly RunResult _usual;
    private readonly CallCensus _census;
    private readonly RunPlanner _planner;
    private readonly MorePartitions _more;
    private readonly HazardSearch _hazards;
    private readonly SearchGaps _gaps;
    private readonly PostOrderCheck _order;
    private readonly TestFailure? _withoutFaults;
    private readonly List<TestFailure> _confirmed = [];
    private TestFailure? _proven;
    private bool _hasSoughtRisks;

    private ServiceSearch(
        RunStarter starter, TestOutcome outcome, SearchBudget budget, BaselineRuns baselines)
    {
        _starter = starter;
        _outcome = outcome;
        _budget = budget;
        _usual = baselines.Baseline;
        _withoutFaults = baselines.Failure;
        _census = new CallCensus(starter.Profile.Rules.Fields);
        _planner = new RunPlanner(starter.Options, _census, new Prng(budget.Seed));
        _more = new MorePartitions(starter, outcome, _usual);
        _hazards = new HazardSearch(starter, outcome, _usual);
        _gaps = new SearchGaps(starter.Options, _census);
        _order = new PostOrderCheck(starter, outcome);
        Learn(_usual);
        Learn(baselines.Other);
    }

    /// <summary>The number of runs that may be alive.</summary>
    private int Width =>
        _starter.MayOverlap ? RunOverlap.WidthFor(_starter.Profile.Behavior.Footprint) : _budget.Jobs ?? 1;

    /// <exception cref="CommandException">The test cannot say anything about the service.</exception>
    public static async Task Run(RunStarter starter, TestOutcome outcome, SearchBudget budget)
    {
        var paced = new RunCase(IsTrickle: starter.Options.InputCount > 0);
        var baselines = await new Calibration(starter, outcome).Run(new RunCase(IsTrickle: false), paced);
        if (baselines.Failure is null)
        {
            new BaselineChecks(starter.Options, starter.Profile, outcome).RequireOrder(baselines.Baseline);
        }
        if (starter.Overlap is not null
            && SharedResources.Of(starter.Profile.Behavior.Footprint) is { } shared)
        {
            outcome.Tell($"The runs take turns, because {shared}.");
        }
        var search = new ServiceSearch(starter, outcome, budget, baselines);
        try
        {
            await SearchDriver.Run(search);
        }
        finally
        {
            // The time budget ends a search with an exception.
            if (outcome.Failure is null)
            {
                var limit = starter.Stop.IsCancellationRequested ? "--budget" : "--runs";
                outcome.NotShown.AddRange(search._gaps.Lines(starter.Profile.Behavior, limit));
                outcome.NotShown.AddRange(HazardGaps.Lines(starter.Options, outcome, limit));
            }
        }
        if (outcome.Failure is null && outcome.Faults.Count == 0)
        {
            throw CommandException.NothingRun(starter.Options.Effects.Count == 0
                ? $"{starter.Options.Name} and its inputs give those hazards nothing to hit. Check --faults."
                : $"no fault has met its call, so the runs say nothing. The calls of {starter.Options.Name} "
                    + "differ between runs; raise --runs, or --pause if it works long without a request.");
        }
    }

    public async Task<TestFailure?> NextFailure()
    {
        if (_withoutFaults is not null)
        {
            return _withoutFaults;
        }
        if (await _hazards.NextFailure(Width) is { } harmed)
        {
            return harmed;
        }
        if (_starter.Options is { Effects.Count: 0, Hazards.Recurring: [] })
        {
            return null;
        }
        if (_more.IsUntried && _budget.Runs > RunsBeforeMorePartitions && _starter.Options.Effects.Count > 0)
        {
            if (await RunUntil(RunsBeforeMorePartitions) is { } early)
            {
                return early;
            }
            await _more.Try();
            if (_more.Baseline is { } wide)
            {
                Learn(wide);
            }
        }
        if (await RunUntil(Math.Min(_budget.Runs, RunsBeforeRisks)) is { } failure)
        {
            return failure;
        }

        // A short search stays short, and the usual one tries all hazards.
        var isShort = _budget.Runs < RunsBeforeRisks;
        if (await _hazards.NextFailureOfEachCluster(isShort, Width) is { } ofEachCluster)
        {
            return ofEachCluster;
        }
        if (!_hasSoughtRisks && _outcome.Failure is null)
        {
            _hasSoughtRisks = true;
            await _hazards.FindRisks(isShort ? _budget.Runs / 2 : int.MaxValue, Width);
        }
        return await RunUntil(_budget.Runs);
    }

    public async Task<TestFailure?> Confirm(TestFailure failure)
    {
        if (await _order.Explains(failure))
        {
            _census.Candidates.RemoveAll(static it => it.Way.Faults is [{ Effect: CallEffect.Hold }]);
            return null;
        }

        // If the test ends in the next runs, this is what it has found.
        var before = _outcome.Failure;
        _outcome.Failure ??= failure with { IsCutShort = true };
        var alike = failure.Run.Case.Inputs is null ? _usual : failure.Baseline;
        var confirmed = failure.Number == 0
            ? failure
            : await new Calibration(_starter, _outcome).Confirm(failure, alike);
        if (confirmed?.Run.Case.Partitions is not null && !await _more.HoldsInEachOrder())
        {
            _census.Candidates.RemoveAll(static it => it.Way.Partitions is not null);
            confirmed = null;
        }
        if (confirmed is null)
        {
            _outcome.Failure = before;
            return null;
        }
        confirmed = confirmed with { HasRepeated = _confirmed.Exists(IsAlike) };
        _confirmed.Add(confirmed);
        _outcome.Failure = before is { IsProven: true } ? before : confirmed;
        if (confirmed.Run.Verdict.Kind == VerdictKind.Failed)
        {
            var run = confirmed.Number == 0 ? "A run without faults" : $"Run {confirmed.Number}";
            _outcome.Tell($"{run} has failed. Shrinking and repeating it.");
        }
        return confirmed;

        bool IsAlike(TestFailure earlier) =>
            earlier.Finding.Kind == failure.Finding.Kind && earlier.Finding.Topic == failure.Finding.Topic;
    }

    public async Task<TestFailure> Shrink(TestFailure failure)
    {
        if (failure.Run.Verdict.Kind != VerdictKind.Failed)
        {
            return failure;
        }
        var shrunk = await new FailureShrinker(_starter, failure).Shrink();
        Note(shrunk);
        return shrunk;
    }

    /// <summary>A run without a verdict has waited long, and another would tell no more.</summary>
    public async Task<RepeatedFailure<TestFailure>> Repeat(TestFailure failure)
    {
        if (failure.Run.Verdict.Kind != VerdictKind.Failed)
        {
            return new(failure, Count: 0, FailedCount: 0);
        }
        var known = _confirmed[^1];
        var repeated = await new FailureRepeater(_starter, _starter.MayOverlap ? Width : 1).Repeat(
            failure with { HasRepeated = known.HasRepeated, HasFailedAlone = known.HasFailedAlone },
            mayVoid: _proven is null);
        Note(repeated);
        return new(repeated, repeated.RepetitionCount, repeated.FailedRepetitionCount);
    }

    public bool Report(RepeatedFailure<TestFailure> best)
    {
        var last = _confirmed[^1];
        _outcome.Failure = best.Failure.IsProven ? best.Failure : _proven ?? best.Failure;
        if (best.IsReliable || last.Number == 0 || _confirmed.Count == FailuresMax
            || last.Run.Verdict.Kind == VerdictKind.Undecided)
        {
            return false;
        }
        _outcome.Tell(
            $"It has failed in {best.FailedCount} of {best.Count} repetitions. Looking for a run that always "
                + "fails; Ctrl-C prints the best one so far.");
        return true;
    }

    /// <summary>Keeps the evidence that further runs have brought for the latest failure.</summary>
    private void Note(TestFailure failure)
    {
        _confirmed[^1] = failure;
        _proven = failure.IsProven ? failure : _proven;
        foreach (var hazard in failure.IsProven ? failure.Run.Case.Hazards : [])
        {
            _outcome.Hazards[hazard.Kind] = HazardResult.Failed;
        }
        if (_outcome.Failure is not { IsProven: true, RepetitionCount: > 0 })
        {
            _outcome.Failure = _proven ?? failure;
        }
    }

    private RunResult BaselineOf(RunCase one) => one.Partitions is null ? _usual : _more.Baseline!;

    private void Learn(RunResult run)
    {
        var behavior = run.Case.Partitions is null
            ? _starter.Profile.Behavior
            : BaselineOf(run.Case).Behavior;
        _census.Learn(run, new(_starter.Options, behavior) { MayOverlap = () => _order.MayOverlap });
    }

    /// <summary>
    /// Starts runs until one fails or so many are done. A failure abandons the other running ones. Each run
    /// is planned as late as possible, so that the planner knows the runs that have ended.
    /// </summary>
    private async Task<TestFailure?> RunUntil(int runCount)
    {
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(_starter.Stop);
        var running = new List<StartedRun>();
        runCount += _hazards.RunCount;
        try
        {
            while (_outcome.Runs.Count < runCount)
            {
                var hasRoom = running.Count < Math.Min(Width, runCount - _outcome.Runs.Count);
                Task[] turn = hasRoom ? [_starter.Overlap?.FreeTurn() ?? Task.CompletedTask] : [];
                await Task.WhenAny([.. running.Select(static started => started.Result), .. turn]);
                if (running.Find(static started => started.Result.IsCompleted) is not { } ended)
                {
                    running.Add(Start(running, abandon.Token));
                    continue;
                }
                running.Remove(ended);
                var run = await ended.Result;
                _outcome.Add(run, _starter.Profile, _starter.Options);
                _gaps.Add(run);
                if (run.Finding is not null)
                {
                    return new(run, BaselineOf(run.Case), _starter.Profile, ended.Number);
                }
                Learn(run);
            }
            return null;
        }
        finally
        {
            await abandon.CancelAsync();
            Task all = Task.WhenAll(running.Select(static started => started.Result));
            await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private StartedRun Start(List<StartedRun> running, CancellationToken abandon)
    {
        var one = _planner.Next() ?? throw CommandException.NothingRun(
            $"none of the allowed faults fits a call of {_starter.Options.Name}. Check --faults. "
                + "A relay cannot fail the requests of a driver that needs TLS for its login.");
        var number = _outcome.Runs.Count + running.Count + 1;
        var job = Enumerable.Range(1, Width).Except(running.Select(static started => started.Job)).First();
        var label = $"run {number} of {_budget.Runs + _hazards.RunCount}, {one.FaultNames[^1]}";
        var slot = new RunSlot(label, job, abandon);
        return new(number, job, _starter.Run(slot, one, RunPurpose.Search));
    }

    private sealed record StartedRun(int Number, int Job, Task<RunResult> Result);
}

/// <summary>How much a test may do.</summary>
/// <param name="Runs">The number of runs with faults.</param>
/// <param name="Jobs">The value of --jobs. Without it, runs overlap where that is safe.</param>
/// <param name="Seed">Varies the choice of faults.</param>
/// <param name="Time">The value of --budget.</param>
internal sealed record SearchBudget(int Runs, int? Jobs, ulong Seed, TimeSpan? Time);
