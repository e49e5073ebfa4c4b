using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Search;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>A search lets the last write to each topic time out, whatever its seed is.</summary>
public sealed class LastWriteTests
{
    [Theory]
    [InlineData(ClusterFaults.All, 1)]
    [InlineData(ClusterFaults.Services, 0)]
    public void The_run_before_the_last_has_that_fault_alone(ClusterFaults allowed, int count)
    {
        var scenario = new ClusterScenario(typeof(LastWriteTests), nameof(Copy))
        {
            Settings = new() { Brokers = 1, Faults = allowed },
        };
        var schedule = new RunSchedule(scenario.Settings, firstSeed: 1);
        var (first, aim) = schedule.Choose(0);
        schedule.Learn(Trial.Of(scenario, first, aim));

        var (one, _) = schedule.Choose(scenario.Settings.MaxTest - 2);

        var refusals = one.Aimed.Where(static fault =>
            fault is { Effect: CallEffect.Outage, How: CallFailure.Refused, Target: "out", Nth: 3 });
        Assert.Equal(count, refusals.Count(static fault => fault.ForMs > 300_000));
        Assert.Equal(count, one.Aimed.Count);
    }

    private static void Copy(SimulatedCluster cluster) => AimedFaultTests.Copy(cluster);
}
