using System;
using System.Collections.Generic;
using Habits;
using Testbed.Foundation;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Runs;
using Xunit;

namespace Testbed.Tests.Programs;

/// <summary>Runs one habit of the program without faults, and lets a lambda steer it.</summary>
internal sealed class HabitRun(ProgramOptions options, Action<SimulatedCluster, SimulatedService> steer)
{
    public static ProgramOptions Of(string habit) => new() { Arguments = [habit] };

    /// <summary>Starts the program several times, each until it ends. Returns what it has printed.</summary>
    public static IReadOnlyList<string> Output(ProgramOptions options, int starts = 1, ulong seed = 1)
    {
        IReadOnlyList<string> output = [];
        var violation = Run(options, Steer, seed).World.Violation;
        Assert.True(violation is null, $"{violation}\n{string.Join('\n', output)}");
        return output;

        void Steer(SimulatedCluster cluster, SimulatedService service)
        {
            for (output = service.Output; service.StartCount < starts;)
            {
                service.Start();
                cluster.RunUntil(() => !service.IsRunning);
            }
        }
    }

    public static ScenarioRun Run(
        ProgramOptions options, Action<SimulatedCluster, SimulatedService> steer, ulong seed = 1)
    {
        var scenario = new ClusterScenario(typeof(HabitRun), nameof(Test))
        {
            ConstructorArguments = [options, steer],
            Settings = new ScenarioSettings { Brokers = 1, Faults = ClusterFaults.None },
        };
        var run = scenario.NewRun(scenario.PlanOf(seed, 0) with { DurationMs = 3_000, Order = null }, null);
        run.RunUntil(Instant.Never);
        return run;
    }

    private void Test(SimulatedCluster cluster) => steer(
        cluster,
        options.Path is null
            ? cluster.RunProgram<HabitProgram>("app", options)
            : cluster.RunProgram("app", options));
}
