using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Xunit;

namespace Testbed.Tests.Sim.Runs;

/// <summary>Partitions move between brokers while these fail.</summary>
public sealed class ReassignerTests
{
    [Fact]
    public void Moves_end_or_are_cancelled_and_nothing_is_lost()
    {
        var plan = SmallPlan.With(
            new ProcessCrash(2, DownMs: 700) { Id = 1, AtMs = 1_500 },
            new Stall(1, 3, ForMs: 900) { Id = 2, AtMs = 2_500 });
        var reassigner = new ReassignerPlan { Id = 403, Topic = plan.Topics[0].Name, PauseMsMax = 100 };
        plan = plan with
        {
            DurationMs = 5_000,
            Nodes = [.. Enumerable.Range(1, 3).Select(static id => new NodePlan { Id = id })],
            Topics = [plan.Topics[0] with { Partitions = 3, Replicas = 2 }],
            Clients = [.. plan.Clients, reassigner],
        };

        // Most moves end before they can be cancelled, so that needs a few seeds.
        Assert.Contains(Enumerable.Range(1, 50), seed =>
        {
            var run = new PlanRun(plan with { Seed = (ulong)seed });
            Assert.Null(run.Run().Violation);
            Assert.True(run.World.Trace.Marks.GetValueOrDefault("client.reassigned") > 0);
            return run.World.Trace.Marks.GetValueOrDefault("client.reassignment-cancelled") > 0;
        });
    }
}
