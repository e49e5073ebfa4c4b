using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Hazards;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Collects the lines about hazards for the summary of a pass.</summary>
internal sealed class RiskSummary
{
    /// <summary>The most characters of a failure's words.</summary>
    public const int WordsMax = 240;

    private readonly HashSet<Hazard> _tried = [];
    private readonly Dictionary<Hazard, string> _risks = [];      // with their lines
    private readonly Dictionary<Hazard, string> _untried = [];    // with the reason
    private readonly Dictionary<Hazard, string> _unknown = [];    // with the reason

    public int RiskCount => _risks.Count;

    public bool IsRisk(Hazard hazard) => _risks.ContainsKey(hazard);

    public void AddUntried(Hazard hazard, string gap) => _untried.TryAdd(hazard, gap);

    /// <summary>Call if a run of the hazard has no verdict.</summary>
    public void AddUnknown(Hazard hazard, string gap) => _unknown.TryAdd(hazard, gap);

    public void Add(Trial tried, HarmVerdict verdict, MarkedCase line)
    {
        var hazard = tried.Case.Hazard!.Entry;
        if (verdict.Gap is { } gap)
        {
            AddUnknown(hazard, gap);
            return;
        }
        _tried.Add(hazard);
        if (verdict.IsHarm)
        {
            _risks[hazard] = $"{HazardWords.Risk(hazard, HarmOf(tried.Run))}\n  Replay = \"{line}\"";
        }
    }

    /// <param name="signs">What the clients' settings and requests show.</param>
    /// <param name="ruledOut">The setting RuledOut.</param>
    public IEnumerable<string> Lines(
        IEnumerable<(Hazard Hazard, string Words)> signs, IReadOnlyList<string> ruledOut)
    {
        var risks = HazardCatalogue.All.Where(IsRisk).ToList();
        var others = HazardCatalogue.All.Except(risks).ToList();
        if (others.Count(_tried.Contains) is > 0 and var count)
        {
            yield return $"In further runs, it survived {CallWords.Count(count, "hazard")}.";
        }
        foreach (var hazard in risks)
        {
            yield return _risks[hazard];
        }
        foreach (var (hazard, words) in signs.Where(sign => !IsRisk(sign.Hazard)))
        {
            yield return $"Its requests show: {words} That exposes it to {hazard.Name}. {hazard.Cure}";
        }
        if (risks is [{ Name: var name }, ..])
        {
            yield return $"To fail on a risk, add Hazards = [\"{name}\"]. If it cannot happen to you, add "
                + $"RuledOut = [\"{name}\"].";
        }
        if (ruledOut.Count > 0)
        {
            yield return $"Ruled out: {CallWords.List(ruledOut)}.";
        }
        foreach (var gap in Gaps([.. others.Intersect(_untried.Keys.Concat(_unknown.Keys))]))
        {
            yield return $"Not shown: {gap}";
        }
    }

    /// <summary>A service that keeps starting again seems stuck, but its exception says more.</summary>
    private static string HarmOf(ScenarioRun run)
    {
        var promise = run.World.Violation!.Promise;
        var ends = run.Journal.Entries.Select(static one => one.Kind == EntryKind.End ? one.Text : "")
            .Where(static text => text.Contains(" threw ", StringComparison.Ordinal))
            .ToList();
        var failure = promise.Id != ScenarioPromises.Finishes ? promise.Words
            : ends is [_, _, .., var last] ? $"each new start failed, and {last}"
            : $"the work did not end: {promise.Words}";
        var words = CallWords.Short(failure.Split('\n')[0].TrimEnd(), WordsMax);
        return $"{HazardScene.Of(run).Event}. Then {words}{(words.EndsWith('.') ? "" : ".")}";
    }

    private IEnumerable<string> Gaps(List<Hazard> hazards)
    {
        var lines = hazards.Where(static hazard => hazard.InSimulator.Gap is null).GroupBy(
            WordsAround,
            static hazard => hazard.Name,
            static (words, names) => $"{words.Before} {CallWords.List(names)}{words.After}.");
        return lines.Concat(HazardWords.Gaps(hazards));
    }

    private (string Before, string After) WordsAround(Hazard hazard) =>
        (_unknown.GetValueOrDefault(hazard), _tried.Contains(hazard)) switch
        {
            (null, false) => ("no run had", $", because {_untried[hazard]}"),
            (var gap, false) => ("the effect of", $", because {gap}"),
            (var gap, true) => ("the effect of", $" on some topics, because {gap ?? _untried[hazard]}"),
        };
}
