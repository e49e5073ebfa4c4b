using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Counts the statements of users that one run, or all runs of a test, have come across.</summary>
internal sealed class ExpectationTally
{
    private readonly SortedDictionary<string, int> _reachingRuns = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, int> _classRuns = new(StringComparer.Ordinal);

    /// <summary>The names of the Always that were called.</summary>
    public HashSet<string> Checked { get; } = [];

    /// <summary>The runs whose returned property had a precondition that did not hold.</summary>
    public int DiscardedRuns { get; set; }

    /// <summary>Call during a run.</summary>
    public void OnSometimes(string name, bool isReached) =>
        _reachingRuns[name] = isReached ? 1 : _reachingRuns.GetValueOrDefault(name);

    /// <summary>Call during a run, for each of FsCheck's classes that it falls into.</summary>
    public void OnClass(string name) => _classRuns[name] = 1;

    public void Add(ExpectationTally run)
    {
        AddStatements(run);
        AddCounts(run._classRuns, _classRuns);
        DiscardedRuns += run.DiscardedRuns;
    }

    /// <summary>Adds a run with a hold or a hazard, which would distort the shares of the classes.</summary>
    public void AddStatements(ExpectationTally run)
    {
        Checked.UnionWith(run.Checked);
        AddCounts(run._reachingRuns, _reachingRuns);
    }

    /// <summary>Returns lines for the summary of a pass.</summary>
    /// <param name="stated">The statements in the code, including those that no run has come across.</param>
    public IEnumerable<string> Lines(IReadOnlyCollection<Statement> stated)
    {
        var reached = _reachingRuns.Where(static one => one.Value > 0).ToList();
        var unreached = NamesOf(isAlways: false).Union(_reachingRuns.Keys)
            .Except(reached.Select(static one => one.Key));
        (string Start, List<string> Items)[] lines =
        [
            ("Classes:", [.. _classRuns.Select(InRuns)]),
            ("Reached:", [.. reached.Select(InRuns)]),
            ("Not shown: no run reached", Quoted(unreached)),
            ("Not shown: no run checked", Quoted(NamesOf(isAlways: true).Except(Checked))),
        ];
        return lines.Where(static line => line.Items.Count > 0)
            .Select(static line => $"{line.Start} {CallWords.List(line.Items)}.")
            .Concat(DiscardedRuns == 0
                ? []
                : [$"The property's condition discarded {CallWords.Count(DiscardedRuns, "run")}."]);

        IEnumerable<string> NamesOf(bool isAlways) =>
            stated.Where(one => one.IsAlways == isAlways).Select(static one => one.Name);
    }

    private static string InRuns(KeyValuePair<string, int> one) =>
        $"\"{one.Key}\" in {CallWords.Count(one.Value, "run")}";

    private static List<string> Quoted(IEnumerable<string> names) =>
        [.. names.Order(StringComparer.Ordinal).Select(static name => $"\"{name}\"")];

    private static void AddCounts(SortedDictionary<string, int> from, SortedDictionary<string, int> to)
    {
        foreach (var (name, count) in from)
        {
            to[name] = to.GetValueOrDefault(name) + count;
        }
    }
}

/// <summary>A call of Always or of Sometimes in the code.</summary>
internal sealed record Statement(bool IsAlways, string Name);
