using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>Runs `testbed scrub` for a trial, and the world until it ends.</summary>
internal sealed class TrialScrubs(World world, ClientContext client, Instant until)
{
    private const long LimitMs = 90_000;

    public List<ScrubReport> Run(string? topic, int? broker)
    {
        List<ScrubReport>? reports = null;
        client.Shard.Post(new ClosureWork(() => _ = Scrub()), 0);
        var deadline = Instant.Min(world.Now.PlusMs(LimitMs), until);
        if (!world.RunWhile(() => reports is null, deadline) && deadline < until)
        {
            world.Fail(
                new(RepairTrial.PromiseId, $"a scrub of {topic ?? "all topics"} does not end"), client.Node);
        }
        return reports ?? [];

        async EngineTask Scrub() =>
            reports = await new ClusterScrub(topic, broker, 0).Run(new ClusterQueries(client.Cluster));
    }
}
