using System.Linq;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Testing.Processes.Search;

/// <summary>
/// Repeats the run of a replay line. It has failed before, so a failure now is a repeated one.
/// </summary>
internal static class ServiceReplay
{
    /// <exception cref="CommandException">The fault's call no longer happens.</exception>
    public static async Task Run(RunStarter starter, TestOutcome outcome, RunCase one, int runCount)
    {
        var calibration = new Calibration(starter, outcome);
        var baselines = await calibration.Run(one.FaultNames is [] ? WithOtherPace(one) : one, one);
        var failure = baselines.Failure;
        var failedCount = 0;
        Note();
        while (baselines.Failure is null && outcome.Runs.Count < runCount && failure?.IsProven != false)
        {
            var label = $"repetition {outcome.Runs.Count + 1} of {runCount}";
            var purpose = failure is null ? RunPurpose.Search : RunPurpose.Repetition;
            var run = await starter.Run(label, one, purpose);
            outcome.Add(run, starter.Profile, starter.Options);
            if (run.Finding is not null)
            {
                var found = new TestFailure(run, baselines.Baseline, starter.Profile, Number: 0);
                outcome.Failure ??= found with { IsCutShort = true };
                failure ??= await calibration.Confirm(found, baselines.Baseline);
                failedCount += failure is null ? 0 : 1;
            }
            Note();
        }
        if (failure is null && outcome.Runs.TrueForAll(run => run.Faults.Count < one.FaultNames.Count))
        {
            throw CommandException.NothingRun(
                $"a fault did not happen, because {starter.Options.Name} no longer makes its call. Search "
                    + "again without --replay.");
        }

        void Note()
        {
            if (failure is not null)
            {
                failure = failure with
                {
                    RepetitionCount = outcome.Runs.Count,
                    FailedRepetitionCount = failedCount,
                    HasRepeated = true,
                };
            }
            outcome.Failure = failure;
        }
    }

    /// <summary>
    /// A run that has failed without faults differed from one with another pace. A few inputs could still
    /// share a batch in a trickle, so the service rests before each.
    /// </summary>
    private static RunCase WithOtherPace(RunCase one) =>
        one is { IsTrickle: false, Inputs: var (first, last) } && last - first <= SilentInputs.RestsMax
            ? one with { IsTrickle = true, RestsBefore = [.. Enumerable.Range(first + 1, last - first)] }
            : one with { IsTrickle = !one.IsTrickle };
}
