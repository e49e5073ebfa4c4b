using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Search;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Databases;

/// <summary>The search finds classic bugs between Kafka and PostgreSQL.</summary>
public sealed class PitfallTests(ITestOutputHelper output)
{
    private const ulong CheapSeed = 1_000;    // its searches end early; the long tests try further seeds
    private const string Lost = "The input .* was lost";
    private const string Repeated = "The input .* was repeated";

    public static TheoryData<string, string> Bugs => new()
    {
        { "late-commit", Lost },
        { "lost-update", "The accounts have" },
        { "check-then-insert", Repeated },
        { "lost-lock", Repeated },
        { "retried-commit", Repeated },
        { "separate-mark", Lost },
    };

    public static TheoryData<string> Ways => [.. Bugs.Select(static row => (string)row[0])];

    /// <summary>These need a late commit, a race, a lost session and a lost response.</summary>
    [TheoryWith(Need.Postgres)]
    [InlineData("late-commit", Lost)]
    [LongData("check-then-insert", Repeated)]
    [LongData("lost-lock", Repeated, 2_000UL)]
    [LongData("retried-commit", Repeated)]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(
        string way, string verdict, ulong firstSeed = CheapSeed)
    {
        var found = Failure(way, new() { FirstSeed = firstSeed, ShrinkRunsMax = 0 });
        var replay = new ScenarioSettings { Replay = found.Split("Replay = \"")[1].Split('"')[0] };

        output.WriteLine(found);
        Assert.Matches(verdict, found);
        Assert.Equal(found.Split('\n')[0], Failure(way, replay).Split('\n')[0]);
        Assert.StartsWith("The replayed run passed", PitfallRun.Of(way, hasBug: false, replay).Check());
    }

    /// <summary>A further fault would stop the reader, or cause a redelivery that repairs the gap.</summary>
    [FactWith(Need.Long | Need.Postgres)]
    public void No_fault_is_aimed_after_a_late_commit_of_an_insert()
    {
        var scenario = PitfallRun.Of("late-commit", hasBug: false, new());
        var schedule = new RunSchedule(scenario.Settings, CheapSeed);
        List<int> laterFaultCounts = [];
        for (var number = 0; number < 12; number++)
        {
            var (one, aimer) = schedule.Next(number);
            var trial = Trial.Of(scenario, one, run => run.Aimed.Aimer = aimer);
            schedule.Learn(trial);
            var added = $"{trial.Case}".Split(':').Except($"{one}".Split(':'))
                .SkipWhile(static fault => !DelaysInsert(fault))
                .ToList();
            laterFaultCounts.AddRange(added is [] ? [] : [added.Count - 1]);
        }

        Assert.NotEmpty(laterFaultCounts);
        Assert.All(laterFaultCounts, static count => Assert.Equal(0, count));
    }

    [TheoryWith(Need.Long | Need.Postgres)]
    [MemberData(nameof(Bugs))]
    public void Four_of_five_searches_find_the_bug(string way, string verdict)
    {
        var found = Enumerable.Range(1, 5)
            .Select(static one => new ScenarioSettings { FirstSeed = 1_000 * (ulong)one, ShrinkRunsMax = 0 })
            .Select(settings => Record.Exception(PitfallRun.Of(way, hasBug: true, settings).Check)?.Message)
            .OfType<string>()
            .ToList();

        var runs = found.Select(static one => one.Split("\nRun ")[1].Split(' ')[0]);
        output.WriteLine($"{way} was found in the runs {string.Join(' ', runs)}");
        Assert.All(found, one => Assert.Matches(verdict, one));
        Assert.InRange(found.Count, 4, 5);
    }

    [TheoryWith(Need.Long | Need.Postgres)]
    [MemberData(nameof(Ways))]
    public void The_corrected_worker_passes(string way)
    {
        var summary = PitfallRun.Of(way, hasBug: false, new() { MaxTest = 200 }).Check();

        output.WriteLine(summary);
        Assert.StartsWith("Ok, passed 200 runs", summary);
    }

    private static bool DelaysInsert(string fault) =>
        fault.Split(',') is ["hold" or "suspend", _, _, "server-commit", var target, ..]
        && target.Contains("insert");

    private static string Failure(string way, ScenarioSettings settings) =>
        Assert.Throws<ClusterPropertyException>(PitfallRun.Of(way, hasBug: true, settings).Check).Message;
}
