using System.Linq;
using Testbed.Client;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A node that has worked for too long serves its connections before it applies more.</summary>
public sealed class MetadataPauseTests
{
    private const int TopicCount = 10;

    [Fact]
    public void A_failover_pauses_before_its_batch_and_between_its_topics()
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        var topics = Enumerable.Range(0, TopicCount).Select(static it => new NewTopic($"t{it}", 3, 3));
        Assert.True(bench.Run(() => bench.Admin.CreateTopics([.. topics], 60_000)).IsOk);
        bench.World.RunForMs(5_000);
        var (killed, busy) = (bench.Others[0], bench.Others[1]);
        bench.World.Node(busy).YieldPercent = 100;

        bench.Crash(killed, CrashKind.Process);
        bench.World.RunForMs(2_000);

        var marks = bench.World.Trace.Marks;
        Assert.Equal(1, marks["quorum.delivery-paused"]);
        Assert.Equal(TopicCount - 1, marks["node.topics-paused"]);
        Assert.Equal(3 * TopicCount, bench.Ids.Where(id => id != killed)
            .Sum(id => bench.Node(id).Partitions.All.Count(static it => it.IsLeader)));
    }
}
