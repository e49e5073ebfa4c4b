using System.Linq;
using Testbed.Node.Boot;
using Xunit;
using static Testbed.Tests.Sim.Clusters.MachineBench;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A restore that leaves the directories of one node as they are.</summary>
public sealed class LeftOutNodeTests
{
    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(OnlyBroker, false)]
    public void A_node_that_starts_late_ends_and_the_restored_cluster_goes_on(int leftOut, bool isDynamic)
    {
        var bench = Restored(leftOut, isDynamic);
        int[] others = [.. All.Except([leftOut])];
        others.ToList().ForEach(bench.Start);
        bench.AwaitServing(others);

        bench.Start(leftOut);
        bench.Until(() => bench[leftOut].Problem is not null || bench[leftOut].IsBooted);

        Assert.Contains("these directories have committed metadata that controller", bench[leftOut].Problem);
        Assert.NotNull(bench.FirstDisk(leftOut).Contents(RefusedCopy.FileName));
        bench.AwaitServing(others);
        Assert.All(others, id => Assert.Null(bench[id].Node.Metadata.Image.Topic("friday")));
    }

    [Fact]
    public void A_restored_node_ends_if_the_node_that_was_left_out_leads()
    {
        var bench = Restored(leftOut: 3, isDynamic: false);

        bench.Start(3);
        bench.Start(1);
        bench.Until(() => bench[1].Problem is not null || bench[1].IsBooted);

        Assert.Contains("node 3 or another controller has kept newer directories", bench[1].Problem);
    }

    /// <summary>Returns a stopped cluster, which has created a topic between backup and restore.</summary>
    private static MachineBench Restored(int leftOut, bool isDynamic)
    {
        var (bench, nodes) = (new MachineBench(isDynamic), All.Reverse().ToList());
        nodes.ForEach(bench.Stop);
        var archives = nodes.ToDictionary(static id => id, bench.Snapshot);
        nodes.ForEach(bench.Start);
        bench.AwaitServing(All);
        bench.CreateTopic("friday", [1]);
        nodes.ForEach(bench.Stop);
        foreach (var id in nodes.Except([leftOut]))
        {
            foreach (var (disk, files) in bench.World.Node(new(id)).Disks.Zip(archives[id]))
            {
                disk.Wipe();
                disk.Restore(files);
            }
        }
        return bench;
    }
}
