using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Testing.Services;

/// <summary>Each typical bug of a service is found, replayed and shrunk, and its fix passes.</summary>
public sealed class ServiceBugTests(ITestOutputHelper output)
{
    public static TheoryData<string, ClusterFaults> Bugs => new()
    {
        { nameof(BuggyServices.Commit_before_processing), ClusterFaults.All },
        { nameof(BuggyServices.Processing_after_a_rebalance), ClusterFaults.All },
        { nameof(BuggyServices.Cache_kept_after_a_loss), ClusterFaults.All },
        { nameof(BuggyServices.Retry_that_reorders), ClusterFaults.All },
        { nameof(BuggyServices.Producer_that_reorders), ClusterFaults.All },

        // A crash of the service would repeat a record even with idempotence.
        { nameof(BuggyServices.Duplicate_after_a_timeout), ClusterFaults.Network | ClusterFaults.Brokers },
        { nameof(BuggyServices.Null_value), ClusterFaults.All },
        { nameof(BuggyServices.Wrong_clock), ClusterFaults.All },
    };

    [LongTheory]
    [MemberData(nameof(Bugs))]
    public void The_bug_is_found_within_500_seeds_and_shrunk_to_three_faults(
        string name, ClusterFaults faults)
    {
        var replay =
            FindAndReplay(name, new ScenarioSettings { MaxTest = 500, Faults = faults, StartSize = 30 });
        Assert.InRange(replay.Split(':')[3].Split(',').Length, 0, 3);
    }

    /// <summary>The short form shrinks less, and begins the longest search near its end.</summary>
    [Theory]
    [MemberData(nameof(Bugs))]
    public void The_bug_is_found_and_its_replay_passes_after_the_fix(string name, ClusterFaults faults)
    {
        var settings =
            new ScenarioSettings { MaxTest = 500, Faults = faults, StartSize = 30, ShrinkRunsMax = 8 };
        var isRare = name == nameof(BuggyServices.Cache_kept_after_a_loss);
        FindAndReplay(name, isRare ? settings with { FirstSeed = 145, StartSize = 35 } : settings);
    }

    [LongTheory]
    [MemberData(nameof(Bugs))]
    public void The_fixed_service_passes(string name, ClusterFaults faults) =>
        output.WriteLine(
            Scenario(name, hasBug: false, new ScenarioSettings { MaxTest = 100, Faults = faults }).Check());

    /// <summary>Returns the text that replays the failure.</summary>
    private string FindAndReplay(string name, ScenarioSettings settings)
    {
        var found =
            Assert.Throws<ClusterPropertyException>(Scenario(name, hasBug: true, settings).Check).Message;
        output.WriteLine(found);
        Assert.DoesNotContain("Warning", found);

        settings = settings with { Replay = found.Split("Replay = \"")[1].Split('"')[0] };
        var again =
            Assert.Throws<ClusterPropertyException>(Scenario(name, hasBug: true, settings).Check).Message;
        Assert.Equal(found[found.IndexOf(" Seed ")..], again[again.IndexOf(" Seed ")..]);
        Assert.StartsWith("The replayed run passed", Scenario(name, hasBug: false, settings).Check());
        return settings.Replay;
    }

    private static ClusterScenario Scenario(string name, bool hasBug, ScenarioSettings settings) =>
        new(typeof(BuggyServices), name) { ConstructorArguments = [hasBug], Settings = settings };
}
