using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// The risks that the usual runs show without a hazard. The settings Hazards and RuledOut take their names,
/// but "all" does not include them, because they have no runs of their own to ask for or to leave out.
/// </summary>
internal sealed class ObservedRisks(ScenarioSettings settings)
{
    public const string Uncommitted = "uncommitted-offset";
    public const string Unrepeatable = "unrepeatable-run";
    public const string PackageRace = "race-in-package";

    private static readonly OrderedDictionary<string, (string When, string Cure)> Advice = new()
    {
        [Uncommitted] = (
            "The service restarts or rebalances while it is idle, and a repeated record does harm.",
            "Commit after the last record too, and retry a commit that fails."),
        [Unrepeatable] = (
            "A run fails. It may then be neither shrunk nor repeated.",
            Repetition.Advice),
        [PackageRace] = (
            "Two threads get there at the same moment, and the package has no guard that Testbed cannot see.",
            "Update the package, or give each thread its own object of it."),
    };

    private readonly List<(string Name, string Words)> _found = [];

    public static IEnumerable<string> Names => Advice.Keys;

    public int Count => _found.Count;

    /// <summary>The lines of the risks that must fail the test.</summary>
    public IEnumerable<string> Demanded =>
        _found.Where(one => settings.Hazards.Contains(one.Name)).Select(LinesOf);

    public void Add(string name, IEnumerable<string> harms)
    {
        if (!settings.RuledOut.Contains(name))
        {
            _found.AddRange(harms.Select(words => (name, words)));
        }
    }

    public IEnumerable<string> Lines() => _found.Select(static one => $"{LinesOf(one)}\n  To fail on it, add "
        + $"Hazards = [\"{one.Name}\"]. To accept it, add RuledOut = [\"{one.Name}\"].");

    private static string LinesOf((string Name, string Words) one) =>
        $"Risk {one.Name}: {one.Words.TrimEnd()}\n  When: {Advice[one.Name].When}\n"
        + $"  Cure: {Advice[one.Name].Cure}";
}
