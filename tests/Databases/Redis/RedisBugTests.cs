using System.Linq;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Databases;

/// <summary>The search finds the classic bugs between Kafka and Redis.</summary>
public sealed class RedisBugTests(ITestOutputHelper output)
{
    private const string Verdict = "The input .* was lost";

    public static TheoryData<string> Ways => ["expired-lease", "early-mark"];

    [TheoryWith(Need.Redis)]
    [InlineData("early-mark")]
    [LongData("expired-lease")]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(string way)
    {
        var search = WalletRun.Of(way, hasBug: true, new() { ShrinkRunsMax = 0 });

        var found = Assert.Throws<ClusterPropertyException>(search.Check).Message;

        output.WriteLine(found);
        var replay = new ScenarioSettings { Replay = found.Split("Replay = \"")[1].Split('"')[0] };
        Assert.Matches(Verdict, found);
        Assert.StartsWith("The replayed run passed", WalletRun.Of(way, hasBug: false, replay).Check());
    }

    [TheoryWith(Need.Long | Need.Redis)]
    [MemberData(nameof(Ways))]
    public void Four_of_five_searches_find_the_bug(string way)
    {
        var found = Enumerable.Range(1, 5)
            .Select(static one => new ScenarioSettings { FirstSeed = 1_000 * (ulong)one, ShrinkRunsMax = 0 })
            .Select(settings => Record.Exception(WalletRun.Of(way, hasBug: true, settings).Check)?.Message)
            .OfType<string>()
            .ToList();

        var runs = found.Select(static one => one.Split("\nRun ")[1].Split(' ')[0]);
        output.WriteLine($"{way} was found in the runs {string.Join(' ', runs)}");
        Assert.All(found, static one => Assert.Matches(Verdict, one));
        Assert.InRange(found.Count, 4, 5);
    }

    [TheoryWith(Need.Long | Need.Redis)]
    [MemberData(nameof(Ways))]
    public void The_corrected_worker_passes(string way) => Assert.StartsWith(
        "Ok, passed 200 runs", WalletRun.Of(way, hasBug: false, new() { MaxTest = 200 }).Check());
}
