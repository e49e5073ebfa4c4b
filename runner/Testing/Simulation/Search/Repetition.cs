using System.Collections.Generic;
using System.Linq;
using Testbed.Sim;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Finds out whether a test is not deterministic. A single difference is no proof, because the first run
/// through some code also fills the caches of libraries.
/// </summary>
internal static class Repetition
{
    public const string Advice = "Look for static state that outlives a run, hash codes of strings and "
        + "objects, and files outside cluster.Folder. A service written for host must use host.Time and "
        + "host.Random instead of DateTime.UtcNow, Guid.NewGuid and Random.";

    private const int FurtherRuns = 2;

    /// <summary>
    /// Takes two runs of one case. Returns null if they agree, or if a further run agrees with the one before
    /// it. Otherwise says where the last two runs first differ.
    /// </summary>
    public static string? Difference(ClusterScenario scenario, Trial earlier, Trial later)
    {
        List<string> earlierLines = [], laterLines = [];
        var one = earlier.Case;
        for (var count = 0; count < FurtherRuns && !AreSame(earlier, later); count++)
        {
            (earlier, earlierLines, laterLines) = (later, laterLines, []);
            later = Trial.Of(
                scenario,
                one,
                run => run.World.Trace.ReadLines(laterLines.Add, TraceDetail.Events),
                earlier.Run.ChecksBrokers);
        }
        return AreSame(earlier, later)
            ? null
            : FirstDifference(Told(earlier), Told(later)) ?? FirstDifference(earlierLines, laterLines) ?? "";
    }

    private static bool AreSame(Trial one, Trial other) =>
        (one.Hash, one.Key) == (other.Hash, other.Key) && Told(one).SequenceEqual(Told(other));

    private static List<string> Told(Trial trial) =>
    [
        .. trial.Run.Journal.Entries.Select(static entry => entry.StableText),
        trial.Key ?? "the test passed",
    ];

    private static string? FirstDifference(List<string> one, List<string> other) =>
        one.Append("the run ended").Zip(other.Append("the run ended"))
            .Where(static pair => pair.First != pair.Second)
            .Select(static pair => $"They first differ here:\n    {pair.First}\n    {pair.Second}\n")
            .FirstOrDefault();
}
