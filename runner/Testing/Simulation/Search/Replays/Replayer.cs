using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Repeats a failure with code that may have changed since.</summary>
/// <remarks>
/// A fault says "kill machine 101 before its first Produce to out". If the service has learned to send a
/// greeting at its start, that kills it at a harmless moment, and the run passes although the bug is there.
/// So a run that passes proves nothing yet. The replayer then places the faults anew, one after another: it
/// runs the faults before one, and looks among the calls that follow for the same service, kind, target and
/// record. It also tries each fault at the other calls for that record, because an edit can move the
/// dangerous moment, and then the last fault of a small failure at the calls for other records. Only if all
/// these runs pass does the replay pass. If a fault has no place at all, or the inputs differ, it is stale.
/// </remarks>
internal sealed class Replayer(ClusterScenario scenario, MarkedCase line)
{
    private const int NearbyRunsMax = 24;
    private const int RaceRunsMax = 10;

    /// <summary>With more faults, runs are long, and the failure may not even need the last one.</summary>
    private const int SmallFaultsMax = 2;

    private readonly Dictionary<string, Trial> _trials = [];

    /// <summary>Remarks on a pass.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The run as it was given; null if the inputs differ.</summary>
    public ScenarioRun? FirstRun { get; private set; }

    private ScenarioCase Case { get; set; } = line.Case;

    public ReplayResult Run()
    {
        if (line.InputsHash is { } hash
            && (!scenario.Inputs.Fits(Case.Seed, Case.Inputs)
                || scenario.Inputs.HashOf(Case.Seed, Case.Inputs) != hash))
        {
            return new(null, "the test's generators or parameters have changed, and give other inputs");
        }
        var first = Try(Case);
        FirstRun = first.Run;
        if (Fails(first))
        {
            return new(first);
        }
        if (first.Run.Protocol is not null)
        {
            var (failed, whyStale) = ProtocolReplay.SearchNearby(scenario, Case, first);
            return (failed, whyStale) is (null, null)
                ? Passed(first)
                : new(failed, whyStale) { HasMoved = true };
        }
        if (line.InputsHash is null)
        {
            return first.Run.Aimed.Missed is [var missed, ..]
                ? new(null, $"{first.Run.Journal.NameOf(missed.Node)} no longer makes call {missed.Nth} of "
                    + $"the kind {KindOf(missed)}")
                : Passed(first);
        }

        // Faults hit only the machines that the case counts.
        var names = first.Run.Services.Select(static one => one.Name).ToList();
        var machines = line.Marks.Select(mark => names.IndexOf(mark.Service) + 1).Append(Case.Machines);
        Case = Case with { Machines = machines.Max() };
        return SearchNearby();
    }

    private static string KindOf(AtCall fault) => $"{CallWords.Name(fault.Call)} {fault.Target}".TrimEnd();

    private ReplayResult SearchNearby()
    {
        List<List<AtCall>> places = [];
        var hasLostRecord = false;
        FaultPlaces? finder = null;
        foreach (var (fault, mark) in line.Case.Aimed.Zip(line.Marks))
        {
            var before = Try(With(places.Select(static one => one[0])));
            if (Fails(before))
            {
                return new(before) { HasMoved = true };
            }
            finder = new FaultPlaces(fault, mark, before);
            places.Add(finder.All());
            hasLostRecord |= !finder.KnowsRecord;
            if (places[^1] is [])
            {
                return new(null, before.Run.Aimed.Made.Exists(one => one.Service == mark.Service)
                    ? $"{mark.Service} makes no call of the kind {KindOf(fault)}, and none for that record"
                    : $"the test has no service {mark.Service} that makes calls");
            }
        }
        var best = places.ConvertAll(static one => one[0]);
        var nearby = places.SelectMany((all, index) => all.Index().Skip(1)
                .Select(one => (one.Index, Case: With([.. best[..index], one.Item, .. best[(index + 1)..]]))))
            .OrderBy(static one => one.Index)
            .Select(static one => one.Case)
            .ToList();
        var placed = Try(With(best));
        var isSmall = best.Count is > 0 and <= SmallFaultsMax && line.RandomHash is "";
        var farther = (isSmall ? finder!.AllAround(best[^1]).Except(places[^1]) : [])
            .Select(last => With([.. best[..^1], last]));
        var tried = nearby.Concat(farther).Take(NearbyRunsMax).Select(Try).Prepend(placed);
        if ((tried.FirstOrDefault(Fails) ?? FindRace(placed)) is { } failed)
        {
            return new(failed) { HasMoved = true };
        }
        return MarkedCase.RandomHashOf(placed) != line.RandomHash
                ? new(null, "its random faults have changed with the test's services or settings")
            : hasLostRecord && nearby.Count > NearbyRunsMax
                ? new(null, "the record that its fault has hit is gone, and there are too many to try")
            : Passed(placed);
    }

    /// <summary>An edit of a method renames its accesses, so their pairs are found anew.</summary>
    private Trial? FindRace(Trial placed)
    {
        if (line.Case.Holds is [] || !placed.Run.Holds.Missed.Any())
        {
            return null;
        }
        var races = new RaceSearch(scenario, strategy: null) { RunsMax = RaceRunsMax };
        var calm = Trial.Of(scenario, placed.Case with { Holds = [] }, races.Observe);
        if (calm.Key is not null)
        {
            return calm.PassesWithMoreTime(scenario) ? null : calm;
        }
        races.Learn(calm, 1);
        return races.CatchUp(scenario.Settings.MaxTest);
    }

    private ReplayResult Passed(Trial trial)
    {
        if (trial.Run.Holds.Missed.Any())
        {
            Warnings.Add("A thread was not held, because the code no longer makes that access so often.");
        }
        if (VerdictOn(trial)?.Gap is { } gap)
        {
            Warnings.Add($"This run does not show the effect of {Case.Hazard!.Entry.Name}, because {gap}.");
        }
        else if (trial.Key is not null)
        {
            Warnings.Add("An assertion failed, but that does not count, because no input was lost to the "
                + "hazard. The assertion does not know the hazard's record.");
        }
        return new(trial) { HasPassed = true };
    }

    private ScenarioCase With(IEnumerable<AtCall> faults) => Case with { Aimed = [.. faults] };

    /// <summary>The brokers' oracles cost time, so they watch only the run as it was given.</summary>
    private Trial Try(ScenarioCase one) => _trials.TryGetValue($"{one}", out var known)
        ? known
        : _trials[$"{one}"] =
            Trial.Of(scenario, one, checksBrokers: _trials.Count == 0).WithEnoughTime(scenario);

    private bool Fails(Trial trial) => trial.Key is not null && VerdictOn(trial) != HarmVerdict.None;

    private HarmVerdict? VerdictOn(Trial trial) =>
        Case.Hazard is null || trial.IsUncontrolled || trial.IsOwnBug
            ? null
            : new HarmCheck(scenario).Judge(trial);
}

/// <param name="Trial">The run that has failed or passed; null if the replay is stale.</param>
/// <param name="WhyStale">Completes "It is stale, because ...".</param>
internal sealed record ReplayResult(Trial? Trial, string? WhyStale = null)
{
    public bool HasPassed { get; init; }

    /// <summary>True if the run as it was given has passed, and a similar one has failed.</summary>
    public bool HasMoved { get; init; }

    public Trial? Failed => HasPassed ? null : Trial;
}
