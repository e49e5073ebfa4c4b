using System.Collections.Generic;
using Testbed.Runner.Sim.Workers;
using Testbed.Sim.Plans;

namespace Testbed.Runner.Sim.Sweeping;

/// <summary>The result of one seed of a sweep.</summary>
/// <param name="Plan">The plan that was run.</param>
/// <param name="Answer">The response of the worker process.</param>
/// <param name="Difference">The events in which a second process diverged; null if none diverged.</param>
internal sealed record SeedResult(Plan Plan, WorkerAnswer Answer, EventRange? Difference)
{
    public static SeedResult Of(Plan plan, IReadOnlyList<WorkerAnswer> answers)
    {
        var failed = answers[^1].Outcome.Hash.Length == 0 ? answers[^1] : answers[0];
        var difference = answers.Count == 1 || failed.Outcome.Hash.Length == 0
            ? null
            : EventRange.OfDifference(answers[0].Outcome, answers[1].Outcome);
        return new SeedResult(plan, failed, difference);
    }
}
