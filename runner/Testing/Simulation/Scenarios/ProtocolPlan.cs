using System.Collections.Generic;
using System.Linq;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Makes the plan of a run of a test's own protocol.</summary>
internal static class ProtocolPlan
{
    private const long DurationMsDefault = 10_000;

    // No operation is slow by chance, so that each long delay is a fault, which the story names.
    private static readonly NetworkOptions Network = new() { Delay = new(5_000, 15_000) };

    private static readonly DiskOptions Disk = new()
    {
        ReadDelay = new(300, 1_500),
        WriteDelay = new(100, 900),
        SyncDelay = new(5_000, 25_000),
        NameDelay = new(200, 2_000),
    };

    public static Plan Of(ulong seed, ScenarioPlan scenario, long? durationMs, IEnumerable<AtStep> faults) =>
        new()
        {
            Seed = seed,
            Scenario = scenario with { Machines = 0, IsProtocol = true },
            DurationMs = durationMs ?? DurationMsDefault,
            Nodes = [],
            Network = Network,
            Disk = Disk,
            Faults = [.. faults.Select(static (fault, index) => fault with { Id = index + 1 })],
        };
}
