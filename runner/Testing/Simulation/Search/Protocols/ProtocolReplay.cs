using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Decides whether a failure of a protocol is cured, after its own run has passed. Any edit shifts the timing
/// of all later steps, so that pass alone would prove little.
/// </summary>
internal static class ProtocolReplay
{
    public const int SimilarRunCount = 1_000;

    private const int FurtherFaults = 10;
    private const int TimersPerRun = 3;

    /// <summary>Returns a run that fails, or why the replay is stale. Both are null after a cure.</summary>
    public static (Trial? Failed, string? WhyStale) SearchNearby(
        ClusterScenario scenario, ScenarioCase line, Trial passed)
    {
        var habits = new ProtocolHabits();
        habits.Learn(passed);
        var similar = new SimilarRuns(scenario, line, TimersPerRun * habits.CheapTimersMs[^1])
        {
            VariesSeed = !scenario.Inputs.Describe(line.Seed, line.Inputs).Any(),
        };
        similar.Habits.Learn(passed);
        for (var count = SimilarRunCount; count > 0; count--)
        {
            if (similar.Next((2 * line.Steps.Count) + FurtherFaults) is { Key: not null } failed)
            {
                return (failed, null);
            }
        }
        var names = line.Steps.SelectMany(static one => one.Side.Append(one.Name));
        return (null, names.Except(similar.Habits.Names).FirstOrDefault() is { } gone
            ? $"the test has no node {gone}"
            : line.Steps.FirstOrDefault(one => one.Step != NodeStep.Add && !IsTaken(one)) is { } missed
                ? $"no node takes the step {$"{CallWords.Name(missed.Step)} {missed.Target}".TrimEnd()}"
                : null);

        bool IsTaken(AtStep fault) => similar.Habits.Situations.Any(
            one => (one.Situation.Step, one.Situation.Target) == (fault.Step, fault.Target));
    }
}
