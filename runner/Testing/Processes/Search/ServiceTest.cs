using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Search;

/// <summary>One whole test: a search or a replay, within its time budget.</summary>
/// <param name="options">The test.</param>
/// <param name="budget">How much it may do.</param>
/// <param name="replay">The run of --replay; null for a search.</param>
/// <param name="tell">Prints a line for the user.</param>
internal sealed class ServiceTest(
    TestOptions options, SearchBudget budget, RunCase? replay, Action<string> tell)
{
    private RunStarter? _starter;

    /// <summary>It is also valid after an exception.</summary>
    public TestOutcome Outcome { get; private set; } = new(tell);

    public string Progress => _starter?.Progress ?? "starting";

    /// <exception cref="CommandException">The test cannot say anything about the service.</exception>
    public async Task Run(CancellationToken stop)
    {
        using var timer = new CancellationTokenSource(budget.Time ?? Timeout.InfiniteTimeSpan);
        var shared = SharedResources.Of(options);
        if (budget.Jobs is null && shared is null)
        {
            var reason = await TryWithOverlap(predicts: true, timer.Token, stop);
            if (reason == VoidReason.WrongPrediction)
            {
                tell($"{options.Name} has gone on after it seemed done, so the test begins again.");
                reason = await TryWithOverlap(predicts: false, timer.Token, stop);
            }
            if (reason is null)
            {
                return;
            }
            tell("A run has gone wrong beside others, so the test begins again as with --jobs 1.");
        }
        else if (budget.Jobs is null && replay is null)
        {
            tell($"The runs take turns, because {shared}.");
        }
        await RunWithin(overlap: null, timer.Token, stop);
    }

    /// <summary>Returns why the test must begin again, or null if it is done.</summary>
    private async Task<VoidReason?> TryWithOverlap(
        bool predicts, CancellationToken timer, CancellationToken stop)
    {
        var warnings = Outcome.Warnings.ToList();
        string? seen;
        await using var overlap = new RunOverlap(predicts, stop);
        try
        {
            await RunWithin(overlap, timer, overlap.Stop);
            await overlap.AwaitBackground();
            return null;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            if (Outcome.Failure is { } failure && overlap.IsUnsure)
            {
                Outcome.Failure = failure with { IsCutShort = true };
            }
            throw;
        }
        catch (CommandException error)
            when (!error.IsCertain && overlap.HasOverlapped && !timer.IsCancellationRequested)
        {
            seen = error.Summary;
            await overlap.Void(VoidReason.Disturbance);
        }
        catch (OperationCanceledException) when (overlap.Reason is not null)
        {
            var suspect = Outcome.Failure;
            seen = $"in the run {suspect?.Run.Case}: {suspect?.Finding.Message}";
        }
        Outcome = new(tell);
        Outcome.Warnings.AddRange(warnings);
        if (overlap.Reason == VoidReason.Disturbance)
        {
            Outcome.NotShown.Add(
                $"whether {options.Name} has a rare race, or its runs share a file or a server. This "
                    + $"happened only beside other runs: {seen}");
        }
        return overlap.Reason;
    }

    private async Task RunWithin(RunOverlap? overlap, CancellationToken timer, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timer, stop);
        var starter = new RunStarter(options, end.Token) { Overlap = overlap };
        _starter = starter;
        try
        {
            await (replay is null
                ? ServiceSearch.Run(starter, Outcome, budget)
                : ServiceReplay.Run(starter, Outcome, replay, budget.Runs));
        }
        catch (OperationCanceledException)
            when (timer.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            OnBudgetEnded(starter);
        }
        finally
        {
            Outcome.Profile = starter.Profile;
        }
    }

    /// <summary>
    /// The runs that wait longest are those that lack a result, so none may vanish silently.
    /// </summary>
    private void OnBudgetEnded(RunStarter starter)
    {
        var ended = $"the budget of {CallWords.Time((long)budget.Time!.Value.TotalMilliseconds)} has ended";
        if (Outcome.Failure is not null)
        {
            Outcome.Warn($"{ended} while the test was still shrinking or repeating a failure.");
            return;
        }
        if (starter.Suspects.FirstOrDefault() is ({ } one, { } suspicion))
        {
            var settle = replay is null ? $", or settle it with --replay '{one}'" : "";
            var shorten = options.PauseMs == 0
                ? " The wait is shorter if --pause names the service's longest delay."
                : "";
            throw CommandException.NothingRun(
                $"{ended} while a run waited for a result: {suspicion.Lack ?? suspicion.Description} Raise "
                    + $"--budget{settle}.{shorten}");
        }
        if (Outcome.Faults.Count == 0)
        {
            throw CommandException.NothingRun(
                $"{ended} before any run with a fault did ({starter.Progress}). Raise --budget.");
        }
        var leftCount = budget.Runs - Outcome.Runs.Count;
        var left = leftCount > 0 ? CallWords.Count(leftCount, "further run") : "the last runs";
        Outcome.NotShown.Insert(0, $"{left}, because {ended}.");
    }
}
