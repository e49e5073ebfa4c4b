using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Runs;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Testing.Processes.Search;

/// <summary>The result of `testbed test`. It grows while the test runs.</summary>
/// <param name="tell">Prints a line for the user.</param>
internal sealed class TestOutcome(Action<string> tell)
{
    /// <summary>
    /// The runs with faults, in the order of their ends. Those for shrinking and repeating are left out.
    /// </summary>
    public List<FinishedRun> Runs { get; } = [];

    /// <summary>The faults that have happened, by their names.</summary>
    public SortedDictionary<string, int> Faults { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of results that a run without faults writes, by topic.</summary>
    public SortedDictionary<string, int> Compared { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of inputs that faults have brought into each dead-letter topic.</summary>
    public SortedDictionary<string, int> Parked { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of runs that have passed with repeated results, by topic.</summary>
    public SortedDictionary<string, int> Repeats { get; } = new(StringComparer.Ordinal);

    /// <summary>The fields with noise that the user has been told of.</summary>
    public List<string> LeftOut { get; } = [];

    /// <summary>The verdicts of the runs that have failed in a way that --accept names.</summary>
    public List<Verdict> Accepted { get; } = [];

    /// <summary>All that the test knew at its end; null if it has not begun.</summary>
    public ServiceProfile? Profile { get; set; }

    public List<string> Warnings { get; } = [];

    /// <summary>The faults and calls that a pass says nothing about.</summary>
    public List<string> NotShown { get; } = [];

    /// <summary>The result of each hazard that has runs of its own.</summary>
    public ConcurrentDictionary<HazardKind, HazardResult> Hazards { get; } = new();

    /// <summary>The hazards that have had a run, whether or not they happened in it.</summary>
    public ConcurrentBag<HazardKind> Attempted { get; } = [];

    /// <summary>Why the pass of a hazard's run does not show that the service survives it.</summary>
    public ConcurrentDictionary<HazardKind, string> Doubts { get; } = new();

    public List<ServiceRisk> Risks { get; } = [];

    public TestFailure? Failure { get; set; }

    public void Tell(string line) => tell(line);

    public void Warn(string warning)
    {
        if (!Warnings.Contains(warning))
        {
            Warnings.Add(warning);
            tell($"warning: {warning}");
        }
    }

    public void Add(RunResult run, ServiceProfile profile, TestOptions options)
    {
        Runs.Add(new(run.Case, run.FaultNames, run.End.MsSince(default) / 1_000.0, run.Verdict));
        Count(Faults, run.FaultNames);
        AddHazardsOf(run);
        if (run.Verdict.Kind == VerdictKind.Accepted)
        {
            Accepted.Add(run.Verdict);
        }
        if (run.Verdict.Kind != VerdictKind.Passed)
        {
            return;
        }
        var expected = profile.ExpectedOf(run.Case);
        var parked = expected.NewlyParked(run.Output);
        Count(Parked, parked.Where(static it => !it.IsWaiting).Select(static it => it.Topic));
        Count(Parked, run.Output.ParkedResults);
        Count(Repeats, expected.RepeatedIn(run.Output));
        foreach (var waiting in parked.Where(static it => it.IsWaiting))
        {
            Warn($"A run ended while an input still waited in {waiting.Topic}, so its retry is not judged. "
                + "Shorten the delay of the retry, or raise --timeout.");
        }
        if (run.Case.Faults is [{ ForMs: 0 }] && parked.Count > 2
            && parked.Exists(it => it.Number == options.InputCount))
        {
            Warn($"After a single failed call, {options.Name} dead-lettered several inputs, up to the last "
                + "one. Check that it recovers, for example by connecting again.");
        }
        if (parked.Count > 0 && options.Check is not null)
        {
            Warn("The runs with dead letters are not judged by --check. Use --dump to judge them too.");
        }
    }

    /// <summary>A service that never has two writes in flight cannot meet a refusal among them.</summary>
    public void AddHazardsOf(RunResult run)
    {
        foreach (var hazard in run.Case.Hazards)
        {
            Attempted.Add(hazard.Kind);
            if (run.Doubt is { } doubt)
            {
                Doubts[hazard.Kind] = doubt;
            }
            Hazards[hazard.Kind] = (run.FaultNames.Contains(hazard.Name), run.Verdict.Kind) switch
            {
                (true, VerdictKind.Passed) when run.Doubt is null => HazardResult.Survived,
                (true, VerdictKind.Accepted) => HazardResult.Accepted,
                (true, _) => HazardResult.Unsure,
                _ when hazard.Kind == HazardKind.RefusedInFlight => HazardResult.CannotHappen,
                _ => HazardResult.NotTried,
            };
        }
    }

    private static void Count(SortedDictionary<string, int> counts, IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            counts[name] = counts.GetValueOrDefault(name) + 1;
        }
    }
}

/// <summary>A run with faults, as a report lists it.</summary>
/// <param name="Case">Its inputs and faults.</param>
/// <param name="Faults">The names of the faults that have happened.</param>
/// <param name="Seconds">How long it has taken.</param>
/// <param name="Verdict">Its verdict.</param>
internal sealed record FinishedRun(
    RunCase Case, IReadOnlyList<string> Faults, double Seconds, Verdict Verdict);
