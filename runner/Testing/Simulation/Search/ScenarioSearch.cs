using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Exploring;
using Testbed.Sim.Formats;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Runs the seeds of a test. Shrinks the first failure and throws its report.</summary>
/// <remarks>
/// With several jobs, a failed run is repeated alone. If it then ends differently, the search begins again
/// with one job, and a pass has a warning. A run that escapes the simulator's control fails the test, even if
/// its repetition passes. A pass also has a warning if no fault came within a second of a service's call.
/// </remarks>
/// <param name="scenario">The test.</param>
/// <param name="strategy">Chooses the threads, with one item for each run; null to aim holds.</param>
internal sealed class ScenarioSearch(ClusterScenario scenario, IEnumerator<IEventChoice>? strategy = null)
{
    private const int LagChecksMax = 10;    // each costs a run
    private const string OwnBug = "Testbed's broker or simulator has broken a promise of its own, so this "
        + "run says nothing about your service. Please report it with the plan file below.";

    /// <summary>
    /// The runs after the first that are repeated, counted from 0. So runs 1, 6 and 20 show whether the test
    /// is deterministic. The first has no faults, and only later ones reach the code that handles faults.
    /// </summary>
    private static readonly int[] Repeated = [5, 19];

    private readonly ScenarioSettings _settings = scenario.Settings;
    private readonly List<string> _warnings =
    [
        .. scenario.Settings.Ignored.Select(
            static name => $"FsCheck's setting {name} has no effect on a ClusterProperty; remove it."),
    ];

    private readonly Dictionary<string, string> _lagWarnings = [];    // by group; only a pass shows them
    private readonly RaceSearch _races = new(scenario, strategy);
    private readonly SavedSearch _saved = new(scenario);
    private readonly ObservedRisks _observed = new(scenario.Settings);
    private readonly CommitHabits _commits = new();
    private SecretFilter _secrets = new();    // of the latest run
    private IRunSchedule? _schedule;    // null in a replay
    private ScenarioCase? _lateCase;    // the first that has passed only with more time
    private int _runCount;
    private int _lagCheckCount;
    private string? _difference;    // between the repetitions of a run that has passed
    private bool _runsInterfere;

    /// <summary>The counts of the runs that have passed, without repetitions.</summary>
    public RunTally Tally { get; } = new();

    /// <summary>The hashes of those runs, in order.</summary>
    public List<ulong> Hashes { get; } = [];

    /// <inheritdoc cref="ScenarioSettings.Jobs"/>
    public int Jobs { get; init; } = scenario.Settings.Jobs;

    private RiskSearch Risks => field ??= new(scenario, _saved.Unknown);

    /// <summary>Returns the summary of a pass, or null if a run has failed only beside other runs.</summary>
    public string? Run()
    {
        using var culture = new CultureScope();
        _ = Risks;    // checks the settings
        var serializer = PlanText.RetainSerializer();
        var line = _settings.Replay is { } text ? Replay(MarkedCase.Parse(text)) : Search(FirstSeed());
        GC.KeepAlive(serializer);
        if (_runsInterfere)
        {
            return null;
        }
        _warnings.AddRange(_commits.Warnings());
        if (_lateCase is not null)
        {
            _warnings.Add("A run passed only with five more minutes after RunUntilQuiet; see "
                + $"Replay = \"{_lateCase}\". No fault hits such late work. If a "
                + "service works on a slow timer, give RunUntilQuiet a time above its period.");
        }
        return _secrets.Hide(line + string.Concat(_warnings.Select(static it => $"\nWarning: {it}")));
    }

    /// <summary>Returns null if all runs pass, or if the search must begin again with one job.</summary>
    private FailedTrial? FindFailure()
    {
        FailedTrial? failure = null;
        var queue = new TrialQueue(Jobs == 0 ? Environment.ProcessorCount : Jobs);
        using (queue)
        {
            while (failure is null && _runCount < _settings.MaxTest)
            {
                _runCount++;
                failure = Try(_schedule!, queue, _runCount - 1) ?? FindRace();
            }
        }
        return failure is null ? FindHarm()
            : queue.HasOverlapped ? RepeatAlone(failure, queue.Dropped)
            : failure;
    }

    private FailedTrial ShrinkIfAllowed(FailedTrial failure)
    {
        if (!failure.MayShrink)
        {
            return failure;
        }
        var (smallest, runCount) = Shrink(failure.Trial, checksTime: false);
        if (smallest.Case.Holds is [] && runCount > 0 && smallest.PassesWithMoreTime(scenario))
        {
            // The loss has turned into a delay on the way. That is rare, and the check makes shrinking slow.
            (smallest, runCount) = Shrink(failure.Trial, checksTime: true);
        }
        var runs = CallWords.Count(runCount, "run");
        var isCutShort = runCount > 0 && runCount >= _settings.ShrinkRunsMax;
        return new FailedTrial(smallest, $"{failure.Headline}, and was shrunk in {runs}")
        {
            Advice = isCutShort ? "A higher ShrinkRunsMax may give a shorter story." : "",
        };
    }

    /// <summary>Returns null if the search must begin again with one job.</summary>
    private FailedTrial? RepeatAlone(FailedTrial failure, IEnumerable<Trial> dropped)
    {
        var alone = Trial.Of(scenario, failure.Trial.Case);
        if (alone.Key == failure.Trial.Key)
        {
            return failure;
        }

        // Code may escape only once in a process, so a new search could miss that escape. A mere difference
        // between two runs is left to the new search, which compares them again.
        Trial[] own = failure.MayShrink ? [failure.Trial, alone] : [alone];
        if (own.Concat(dropped).FirstOrDefault(static one => one.IsUncontrolled) is { } escaped)
        {
            return new(escaped, "A run failed in a search with several jobs")
            {
                Advice = "If runs share a static field, a fixture or a file, set Jobs = 1.",
            };
        }
        _runsInterfere = true;
        return null;
    }

    private (Trial Smallest, int RunCount) Shrink(Trial failed, bool checksTime)
    {
        if (failed.Case.Holds.Count > 0)
        {
            var races = new RaceShrinker(scenario, _races.Check);
            return (races.Shrink(failed), races.RunCount);
        }
        if (_settings.IsForProtocol)
        {
            var steps = new ProtocolShrinker(scenario, failed, _settings.ShrinkRunsMax)
            {
                Accepts = smaller => !_saved.LooksKnown(smaller),
            };
            return (steps.Shrink(), steps.RunCount);
        }
        var shrinker = new CaseShrinker(scenario, failed, _settings.ShrinkRunsMax)
        {
            Accepts = smaller => !(checksTime && smaller.PassesWithMoreTime(scenario))
                && !_saved.LooksKnown(smaller)
                && (failed.Case.Hazard is null || failed.IsOwnBug || Risks.IsHarmed(smaller)),
        };
        return (failed.IsUncontrolled ? failed : shrinker.Shrink(), shrinker.RunCount);
    }

    private FailedTrial? FindRace()
    {
        while (_races.CatchUp(_runCount) is { } race)
        {
            if (FailureOf(race, _runCount + _races.RunCount - 1) is { } failure)
            {
                return failure;
            }
        }
        return null;
    }

    private FailedTrial? FindHarm() => Risks.Run(isRepeatable: _difference is null) is { } harmed
        ? new(harmed, "A run with a hazard failed") { MayShrink = true }
        : null;

    private string Replay(MarkedCase line)
    {
        var replayer = new Replayer(scenario, line);
        var result = replayer.Run();
        if (result.Failed is { } failed)
        {
            var moved = result.HasMoved ? ", at a call that has moved. Use the new line below" : "";
            throw ReportOf(Repeat(new(failed, $"The replayed run failed{moved}")));
        }
        var passed = result.Trial ?? throw new ClusterPropertyException(
            $"The replay is stale, because {result.WhyStale}. So it cannot show whether the bug is still "
                + "there. Remove Replay, and let the search print a new line.",
            null);
        _lateCase = passed.Case.WaitsLonger ? passed.Case : null;
        _secrets = passed.Run.Secrets;
        _warnings.AddRange(replayer.Warnings);
        WarnOfUncommittedWork(passed);
        var similar =
            _settings.IsForProtocol ? $", and so did {ProtocolReplay.SimilarRunCount} similar runs" : "";
        return $"The replayed run passed{similar}. Remove Replay to run all {_settings.MaxTest} seeds."
            + string.Concat(ObservedLines().Select(static one => $"\n{one}"));
    }

    private string Search(ulong first)
    {
        if (_settings.MaxTest < 1 || _settings.Brokers is < 0 or > Plan.NodesMax)
        {
            throw new PlanException($"MaxTest must be at least 1, and Brokers at most {Plan.NodesMax}.");
        }
        if (_settings.RaceRunsMax < 0)
        {
            throw new PlanException("RaceRunsMax must not be negative. With 0, no run holds a thread.");
        }
        if (Jobs < 0)
        {
            throw new PlanException("Jobs must not be negative. With 0, each processor gets one job.");
        }
        _schedule = _settings.IsForProtocol
            ? new ProtocolSchedule(_settings, first)
            : new RunSchedule(_settings, first);
        var saved = _saved.Run();
        _warnings.AddRange(_saved.Warnings);
        if ((saved ?? FindFailure()) is { } failure)
        {
            _warnings.AddRange(_saved.Stale);
            throw ReportOf(Repeat(ShrinkIfAllowed(failure)), saves: failure.MayShrink);
        }
        if (_saved.Stale is [_, ..] stale && !_runsInterfere)
        {
            var words = $"{string.Join('\n', stale)}\nThe search has not found it anew in "
                + $"{CallWords.Count(_settings.MaxTest, "run")}. If the bug is cured, delete the file. "
                + "Otherwise raise MaxTest, so that the search saves a new one.";
            throw new ClusterPropertyException(_secrets.Hide(words), null);
        }
        Tally.Add(_races.Tally);
        Tally.Expectations.AddStatements(Risks.Expectations);
        if (Tally.Expectations.DiscardedRuns >= _settings.MaxTest + _races.NewCaseCount)
        {
            throw new ClusterPropertyException("The property's condition discarded every run, so the test "
                + "shows nothing. Generate inputs that meet the condition, or raise MaxTest.", null);
        }
        if (Tally.FaultsAtWork == 0 && _settings.Faults != ClusterFaults.None)
        {
            _warnings.Add("No fault met any work, so the test says little about faults. Check that the "
                + (_settings.IsForProtocol
                    ? "nodes work during RunWithFaults, and allow more Faults or runs."
                    : "services get inputs, wait with RunUntilQuiet, and allow more Faults or runs."));
        }
        _warnings.AddRange(_races.Warnings().Concat(Tally.Names.Warnings()));
        var notes = Tally.Notes(scenario.Code.Stated).Concat(_saved.Notes()).Concat(_races.Notes())
            .Concat(ObservedLines()).Concat(Risks.Notes());
        var riskCount = Risks.RiskCount + _observed.Count;
        var risks = riskCount == 0 ? "" : $" But it has {CallWords.Count(riskCount, "risk")}.";
        return $"Ok, passed {CallWords.Count(_settings.MaxTest, "run")} from seed {first}, with "
            + $"{CallWords.Count(Tally.Faults, "fault")} in {Tally.Ticks / TimeSpan.TicksPerSecond} s of "
            + $"virtual time: {Tally}.{risks}{string.Concat(notes.Select(static note => $"\n{note}"))}";
    }

    /// <summary>Call once, after all runs have passed. Throws if the test demands such a risk.</summary>
    private List<string> ObservedLines()
    {
        _observed.Add(
            ObservedRisks.Uncommitted, _lagWarnings.Select(one => one.Value + _commits.AdviceOn(one.Key)));
        _observed.Add(ObservedRisks.Unrepeatable, _difference is null ? [] : [_difference]);
        _observed.Add(ObservedRisks.PackageRace, _races.PackageOverlaps);
        return _observed.Demanded.Any()
            ? throw new ClusterPropertyException(_secrets.Hide(string.Join('\n', _observed.Demanded)), null)
            : [.. _observed.Lines()];
    }

    /// <summary>Runs the case with this number, counted from 0. Returns null if it passes.</summary>
    private FailedTrial? Try(IRunSchedule schedule, TrialQueue queue, int number)
    {
        // The search observes only the repetition of the first run, which finds all caches filled.
        var cold = number == 0 ? Trial.Of(scenario, schedule.First).WithEnoughTime(scenario) : null;
        if (cold is not null && FailureOf(cold, number) is { } atOnce)
        {
            return atOnce;
        }
        QueueRuns(schedule, queue, learnedCount: number);
        var tried = queue.Take().WithEnoughTime(scenario, _races.Observe);
        if (cold is { Key: null } && tried.Key is not null)
        {
            return new(tried, "Run 1 passed, but its repetition failed") { Advice = Repetition.Advice };
        }
        var failure = (cold, tried.Key) switch
        {
            (null, null) => RepeatIfDue(tried, number),
            (null, _) => FailureOf(tried, number),
            _ => Compare(cold, tried, number),
        };
        if (failure is not null)
        {
            return failure;
        }
        schedule.Learn(tried);
        QueueRuns(schedule, queue, learnedCount: number + 1);
        _secrets = tried.Run.Secrets;
        Tally.Add(tried.Run.Journal.Tally);
        if (tried.Key is not null || _settings.IsForProtocol)
        {
            return null;    // a known failure, or a run without threads and topics
        }
        _races.Learn(tried, number + 1);
        Risks.Learn(tried);
        _commits.Learn(tried);
        Hashes.Add(tried.Hash);
        _lateCase ??= tried.Case.WaitsLonger ? tried.Case : null;
        if (_lagCheckCount < LagChecksMax || number == _settings.MaxTest - 1)
        {
            WarnOfUncommittedWork(tried);
        }
        return null;
    }

    private void QueueRuns(IRunSchedule schedule, TrialQueue queue, int learnedCount)
    {
        var number = learnedCount + queue.Count;
        for (; number < _settings.MaxTest && RunSchedule.LearnedBefore(number) <= learnedCount; number++)
        {
            var (one, aim) = schedule.Choose(number);
            queue.Add(() => Trial.Of(scenario, one, run =>
            {
                aim(run);
                _races.Observe(run);
            }));
        }
    }

    /// <summary>Repeats the run with more time, because many frameworks commit on a timer.</summary>
    private void WarnOfUncommittedWork(Trial passed)
    {
        if (UncommittedWork.Of(passed.Run).Places.Keys.All(_lagWarnings.ContainsKey))
        {
            return;
        }
        _lagCheckCount++;
        var longer = Trial.Of(scenario, passed.Case, static run => UncommittedWork.Of(run).GraceMs = 60_000);
        foreach (var (group, place) in UncommittedWork.Of(longer.Run).Places)
        {
            _lagWarnings.TryAdd(
                group,
                $"The group {group} had read but not committed {place} a minute after all was quiet, so "
                    + $"its next start reads that again. See Replay = \"{passed.Case}\".");
        }
    }

    private ulong FirstSeed() => Environment.GetEnvironmentVariable("TESTBED_SEED") switch
    {
        null or "" => _settings.FirstSeed,
        "random" => (ulong)Random.Shared.Next(),
        var text => uint.TryParse(text, CultureInfo.InvariantCulture, out var seed)
            ? seed
            : throw new InvalidOperationException($"TESTBED_SEED is '{text}'; give a number or 'random'."),
    };

    /// <summary>Returns null if the run has passed, or shows only a known failure.</summary>
    private FailedTrial? FailureOf(Trial tried, int number) =>
        tried.Key is not null && _saved.Unknown(tried) is { } unknown
            ? new(unknown, $"Run {number + 1} failed") { MayShrink = true }
            : null;

    private FailedTrial? RepeatIfDue(Trial passed, int number)
    {
        if (!Repeated.Contains(number) || _difference is not null)
        {
            return null;
        }
        var again = Trial.Of(scenario, passed.Case);
        return FailureOf(again, number) ?? Compare(passed, again, number);
    }

    private FailedTrial? Compare(Trial earlier, Trial later, int number)
    {
        if (DifferenceOf(earlier, later) is not { } words)
        {
            return null;
        }
        if (later.Run.RunsPrograms)
        {
            later.Run.World.Fail(
                new BrokenPromise(ScenarioPromises.Controlled, words + Repetition.Advice), NodeId.None);
            return new(later, $"Run {number + 1} passed, but could not be repeated");
        }
        _difference = words;
        return null;
    }

    private string? DifferenceOf(Trial earlier, Trial later) =>
        Repetition.Difference(scenario, earlier, later) is { } place
            ? $"Repetitions of seed {earlier.Case.Seed} keep differing, so a failure may not replay. "
                + place
            : null;

    /// <summary>Repeats a failure with the oracles of the brokers, and unchanged.</summary>
    private FailedTrial Repeat(FailedTrial failure)
    {
        var (failed, headline) = failure;
        if (!failed.IsUncontrolled && !failed.Run.ChecksBrokers
            && Trial.Of(scenario, failed.Case, checksBrokers: true) is { Key: not null } watched)
        {
            failed = watched;
        }
        headline = failed.IsOwnBug ? $"{OwnBug}\n\n{headline}" : headline;
        if (!failed.IsUncontrolled && _difference is null)
        {
            var again = Trial.Of(scenario, failed.Case, checksBrokers: failed.Run.ChecksBrokers);
            _difference = DifferenceOf(failed, again)
                ?? (again.Key == failed.Key ? null : "A second run of this plan ended differently. ");
        }
        _warnings.AddRange(_difference is null ? [] : [_difference + Repetition.Advice]);
        return failure with { Trial = failed, Headline = headline };
    }

    private ClusterPropertyException ReportOf(FailedTrial failure, bool saves = false)
    {
        var headline = $"{failure.Headline}. {failure.Advice}".TrimEnd();
        var run = failure.Trial.Run;
        if (run.Journal.Tally.Faults == 0 && run.World.Violation?.Promise.Id == ScenarioPromises.TestPasses)
        {
            _warnings.AddRange(run.Journal.Tally.Names.Warnings());
        }
        _warnings.AddRange(run.Journal.Tally.Suspicions);
        var isRepeatable = failure.Trial is { IsOwnBug: false, IsUncontrolled: false } && _difference is null;
        var mayExperiment = isRepeatable && _settings.ShrinkRunsMax > 0;
        var report = new FailureReport(scenario, failure.Trial)
        {
            Save = () => saves && isRepeatable ? _saved.Save(failure.Trial) : [],
            Explanation = mayExperiment ? new FailureExperiments(scenario, failure.Trial).Lines() : [],
        };
        var text = report.Write(headline, _warnings);
        // A test runner prints the cause too, and the message of an exception cannot be changed.
        var cause = run.Secrets.Hide(run.Error?.ToString());
        return new ClusterPropertyException(
            text, cause == run.Error?.ToString() ? run.Error : new ClusterPropertyException(cause!, null));
    }
}

/// <summary>A failed run, and the start of its report without the last full stop.</summary>
internal sealed record FailedTrial(Trial Trial, string Headline)
{
    /// <summary>False if the failure lies in the difference between two runs.</summary>
    public bool MayShrink { get; init; }

    public string Advice { get; init; } = "";
}
