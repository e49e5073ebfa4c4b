using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Finds the groups whose last commit is one too low or one too high.</summary>
internal sealed class CommitHabits
{
    private const string Rule = "Commit the offset of the last finished record plus one.";

    private readonly Dictionary<string, long> _distancesMax = [];    // by group
    private readonly SortedDictionary<string, string> _highCommits = new(StringComparer.Ordinal);

    /// <summary>Call for each usual run that has passed, in their order.</summary>
    public void Learn(Trial passed)
    {
        var facts = ClientFacts.Of(passed.Run.Parts);
        foreach (var (group, distance) in facts.CommitDistances())
        {
            _distancesMax[group] = Math.Max(distance, _distancesMax.GetValueOrDefault(group, distance));
        }
        foreach (var (group, words) in facts.HighCommits)
        {
            _highCommits.TryAdd(group, words);
        }
    }

    /// <summary>Returns further sentences for the warning about a group's uncommitted record.</summary>
    public string AdviceOn(string group) => _distancesMax.GetValueOrDefault(group, -1) == 0
        ? $" Its last commit is one too low in every run. {Rule}"
        : "";

    public IEnumerable<string> Warnings() => _highCommits.Values.Select(
        static words => $"{words} That is one too high, so its next start skips a record. {Rule}");
}
