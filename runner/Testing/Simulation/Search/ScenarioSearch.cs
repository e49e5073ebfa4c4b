using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation;

/// <summary>Runs the seeds of a test. Shrinks the first failure and throws its report.</summary>
internal sealed class ScenarioSearch(ClusterScenario scenario)
{
    private const int LagChecksMax = 10;    // each costs a run
    private const string OwnBug = "Testbed's broker or simulator has broken a promise of its own, so this "
        + "run says nothing about your service. Please report it with the plan file below.";

    /// <summary>The runs after the first that are repeated, counted from 0.</summary>
    private static readonly int[] Repeated = [5, 19];

    private static readonly TimeSpan ExtraQuiet = TimeSpan.FromMinutes(5);

    private readonly ScenarioSettings _settings = scenario.Settings;
    private readonly List<string> _warnings =
    [
        .. scenario.Settings.Ignored.Select(
            static name => $"FsCheck's setting {name} has no effect on a ClusterProperty; remove it."),
    ];

    private readonly Dictionary<string, string> _lagWarnings = [];    // by group; only a pass shows them
    private int _lagCheckCount;
    private bool _differs;

    /// <summary>The counts of the runs that have passed, without repetitions.</summary>
    public RunTally Tally { get; } = new();

    public string Run()
    {
        using var culture = new CultureScope();
        var serializer = PlanText.RetainSerializer();
        var line = _settings.Replay is { } text ? Replay(ScenarioCase.Parse(text)) : Search(FirstSeed());
        GC.KeepAlive(serializer);
        _warnings.AddRange(_lagWarnings.Values);
        return line + string.Concat(_warnings.Select(static warning => $"\nWarning: {warning}"));
    }

    private string Replay(ScenarioCase one)
    {
        var replayed = Trial.Of(scenario, one, checksBrokers: true);
        WarnOfUncommittedWork(replayed);
        _warnings.AddRange(replayed.Run.Aimed.Missed.Select(fault =>
            $"A fault did not happen, because {replayed.Run.Journal.NameOf(fault.Node)} no longer makes "
            + $"call {fault.Nth} of the kind {$"{CallWords.Name(fault.Call)} {fault.Target}".TrimEnd()}."));
        return replayed.Key is null
            ? $"The replayed run passed. Remove Replay to run all {_settings.MaxTest} seeds."
            : throw Failure(replayed, "The replayed run failed.");
    }

    private string Search(ulong first)
    {
        if (_settings.MaxTest < 1 || _settings.Brokers is < 0 or > Plan.NodesMax)
        {
            throw new PlanException($"MaxTest must be at least 1, and Brokers at most {Plan.NodesMax}.");
        }
        var (schedule, ticks) = (new RunSchedule(_settings, first), 0L);
        for (var number = 0; number < _settings.MaxTest; number++)
        {
            // The search observes only the repetition of the first run, which finds all caches filled.
            var cold = number == 0 ? Passed(Trial.Of(scenario, schedule.First), number) : null;
            var (one, aimer) = schedule.Next(number);
            var tried = Trial.Of(scenario, one, run => run.Aimed.Aimer = aimer);
            if (cold is not null && tried.Key is not null)
            {
                throw Failure(tried, $"Run 1 passed, but its repetition failed. {Repetition.Advice}");
            }
            Passed(tried, number);
            if (cold is not null)
            {
                Compare(cold, tried, number);
            }
            else if (Repeated.Contains(number) && !_differs)
            {
                Compare(tried, Passed(Trial.Of(scenario, tried.Case), number), number);
            }
            schedule.Machines = Math.Max(schedule.Machines, tried.Run.Services.Count);
            Tally.Add(tried.Run.Journal.Tally);
            if (_lagCheckCount < LagChecksMax || number == _settings.MaxTest - 1)
            {
                WarnOfUncommittedWork(tried);
            }
            ticks += tried.Run.World.Now.Ticks;
        }
        if (Tally.FaultsAtWork == 0 && _settings.Faults != ClusterFaults.None)
        {
            _warnings.Add("No fault met any work, so the test says little about faults. Check that the "
                + "services get inputs, wait with RunUntilQuiet, and allow more Faults or runs.");
        }
        return $"Ok, passed {CallWords.Count(_settings.MaxTest, "run")} from seed {first}, with "
            + $"{CallWords.Count(Tally.Faults, "fault")} in {ticks / TimeSpan.TicksPerSecond} s of virtual "
            + $"time: {Tally}.{string.Concat(Tally.Notes().Select(static note => $"\n{note}"))}";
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

    /// <summary>Returns a run that has passed, and throws the report of any other.</summary>
    private Trial Passed(Trial tried, int number)
    {
        if (tried.Key is null)
        {
            return tried;
        }
        var shrinker = new CaseShrinker(scenario, tried);
        var smallest = tried.IsUncontrolled ? tried : shrinker.Shrink();
        throw Failure(
            smallest,
            $"Run {number + 1} failed, and was shrunk in {CallWords.Count(shrinker.RunCount, "run")}.");
    }

    private void Compare(Trial earlier, Trial later, int number)
    {
        if (DifferenceOf(earlier, later) is not { } words)
        {
            return;
        }
        if (later.Run.RunsPrograms)
        {
            later.Run.World.Fail(new BrokenPromise(ScenarioPromises.Controlled, words), NodeId.None);
            throw Failure(later, $"Run {number + 1} passed, but could not be repeated.");
        }
        _differs = true;
        _warnings.Add(words);
    }

    private string? DifferenceOf(Trial earlier, Trial later) =>
        Repetition.Difference(scenario, earlier, later) is { } place
            ? $"Repetitions of seed {earlier.Case.Seed} keep differing, so a failure may not replay. "
                + place + Repetition.Advice
            : null;

    private ClusterPropertyException Failure(Trial failed, string headline)
    {
        if (!failed.IsUncontrolled && !failed.Run.ChecksBrokers
            && Trial.Of(scenario, failed.Case, checksBrokers: true) is { Key: not null } watched)
        {
            failed = watched;
        }
        headline = failed.IsOwnBug ? $"{OwnBug}\n\n{headline}" : headline;
        if (!failed.IsUncontrolled && !_differs)
        {
            var again = Trial.Of(scenario, failed.Case, checksBrokers: failed.Run.ChecksBrokers);
            var warning = DifferenceOf(failed, again) ?? (again.Key == failed.Key
                ? null
                : $"A second run of this plan ended differently. {Repetition.Advice}");
            _warnings.AddRange(warning is null ? [] : [warning]);
            if (warning is null && failed.Run.World.Violation!.Promise.Id == ScenarioPromises.TestPasses
                && Trial.Of(scenario, failed.Case, static run => run.ExtraQuiet = ExtraQuiet).Key is null)
            {
                headline =
                    "This run passes if RunUntilQuiet waits longer. If a service works on a slow timer, "
                    + $"give RunUntilQuiet a time above its period.\n\n{headline}";
            }
        }
        var report = new FailureReport(scenario, failed);
        return new ClusterPropertyException(report.Write(headline, _warnings), failed.Run.Error);
    }
}
