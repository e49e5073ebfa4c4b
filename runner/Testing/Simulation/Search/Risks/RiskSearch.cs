using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Tries the hazards in further runs after the usual ones, which stay as they would be without them.
/// </summary>
/// <param name="scenario">The test.</param>
/// <param name="unknown">Returns null for a run that shows only a known failure.</param>
internal sealed class RiskSearch(ClusterScenario scenario, Func<Trial, Trial?> unknown)
{
    private readonly HazardSelection _selection = new(scenario.Settings);
    private readonly HazardSurvey _survey = new(scenario.Settings);
    private readonly HarmCheck _check = new(scenario);
    private readonly RiskSummary _summary = new();
    private string? _obstacle;    // to all hazards that the test does not demand
    private int _hazardRunCount;

    public int RiskCount => _summary.RiskCount;

    /// <summary>The statements that the runs with hazards have come across.</summary>
    public ExpectationTally Expectations { get; } = new();

    private ScenarioSettings Settings => scenario.Settings;

    private int RunCount => _hazardRunCount + _check.RunCount;

    /// <inheritdoc cref="HazardSurvey.Learn"/>
    public void Learn(Trial passed) => _survey.Learn(passed);

    /// <summary>Makes the runs. Returns the first one that fails the test.</summary>
    /// <param name="isRepeatable">False if repetitions of a usual run have differed.</param>
    public Trial? Run(bool isRepeatable)
    {
        _obstacle = Settings.Faults != ClusterFaults.All ? "the test restricts Faults"
            : scenario.SharedFixture is { } fixture ? $"all runs share the fixture {fixture}"
            : isRepeatable ? null : "the runs of the test do not repeat";
        foreach (var target in Targets())
        {
            var hazard = target.Hazard.Entry;
            var isDemanded = _selection.IsDemanded(hazard);
            if (_summary.IsRisk(hazard))
            {
                continue;
            }
            if (((isDemanded ? null : _obstacle) ?? target.Gap) is { } gap)
            {
                _summary.AddUntried(hazard, gap);
            }
            else if (!isDemanded && RunCount >= Settings.MaxTest / 2)
            {
                _summary.AddUntried(hazard, "hazards get at most half as many runs as MaxTest");
            }
            else if (Try(target, isDemanded) is { } failed)
            {
                return failed;
            }
        }
        return null;
    }

    /// <summary>Whether a failed run of <see cref="Run"/>, or a smaller one, shows harm.</summary>
    public bool IsHarmed(Trial failed) => _check.Judge(failed).IsHarm;

    /// <summary>Returns the lines that follow the summary of a pass.</summary>
    public IEnumerable<string> Notes() => _summary.Lines(
        _survey.Signs.Select(static sign => (Hazard: HazardCatalogue.Of(sign.Key), Words: sign.Value))
            .Where(sign => !_selection.IsRuledOut(sign.Hazard)),
        Settings.RuledOut);

    /// <summary>Each hazard meets its first topic before any meets a second one.</summary>
    private IEnumerable<HazardTarget> Targets() => HazardSelection.Selectable
        .Where(hazard => _survey.UsesKafka && !_selection.IsRuledOut(hazard))
        .SelectMany(hazard => _survey.TargetsOf(hazard.Kind!.Value)
            .Select(target => target with { Gap = hazard.InSimulator.Gap ?? target.Gap })
            .Index())
        .OrderBy(static one => one.Index)
        .Select(static one => one.Item);

    private Trial? Try(HazardTarget target, bool isDemanded)
    {
        var hazard = target.Hazard;
        _hazardRunCount++;
        var tried = Trial.Of(scenario, (target.Case ?? _survey.Calm!) with { Hazard = hazard });
        Expectations.AddStatements(tried.Run.Journal.Tally.Expectations);
        if (tried.IsUncontrolled || tried.IsOwnBug)
        {
            var words = CallWords.Short(tried.Run.World.Violation!.Promise.Words, RiskSummary.WordsMax);
            _summary.AddUnknown(hazard.Entry, $"the simulator gave up Replay = \"{tried.Case}\": {words}");
            _obstacle = tried.IsUncontrolled ? "a run had escaped the simulator's control" : _obstacle;
            return isDemanded ? tried : null;
        }
        var verdict = _check.Judge(tried);
        verdict = verdict.IsHarm && tried.PassesWithMoreTime(scenario) ? HarmVerdict.None : verdict;
        _summary.Add(tried, verdict, MarkedCase.Of(scenario, tried));
        return verdict.IsHarm && isDemanded ? unknown(tried) : null;
    }
}
