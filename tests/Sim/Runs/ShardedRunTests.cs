using System.Linq;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Xunit;

namespace Testbed.Tests.Sim;

/// <summary>Runs whose brokers have network shards.</summary>
public sealed class ShardedRunTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_cluster_with_network_shards_keeps_its_promises(ulong seed)
    {
        var run = new PlanRun(PlanDraw.WithShards(PlanDraw.Of(seed, durationMs: 3_000, replicasMax: 3), 4));
        Assert.Null(run.Run().Violation);
        Assert.Contains("connection-relayed", run.World.Trace.Marks.Keys);
    }

    [Fact]
    public void Followers_fetch_and_write_on_network_shards()
    {
        var plan = Enumerable.Range(1, 50)
            .Select(static seed => PlanDraw.Of((ulong)seed, durationMs: 3_000, replicasMax: 3))
            .Select(static it => PlanDraw.WithShards(it, 4))
            .First(static it => it.Topics[0].Replicas == 3);
        var run = new PlanRun(plan);
        Assert.Null(run.Run().Violation);
        Assert.Contains("follower-relayed", run.World.Trace.Marks.Keys);
    }
}
