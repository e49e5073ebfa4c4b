using Testbed.Client;
using Testbed.Node.Replication;
using Testbed.Sim.Oracles;
using Testbed.Tests.Sim.Clusters;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>The models must know exactly when a filling disk blocks a coordinator.</summary>
public sealed class CoordinatorRoomTests
{
    private const long MiB = 1 << 20;

    /// <summary>A coordinator may use all but an eighth of the reserve.</summary>
    [Theory]
    [InlineData((2 * MiB) + 5_000, true)]
    [InlineData((2 * MiB) - 5_000, false)]
    public void A_coordinator_must_write_as_long_as_the_broker_lets_it(long roomBytes, bool mustWrite)
    {
        var bench = new ClusterBench(seed: 1, count: 1, settings: [$"log.dir.reserve.bytes={16 * MiB}"]);
        bench.Run(() => bench.Admin.CreateTopics([new NewTopic("t", 1, 1)], 5_000));
        bench.World.RunForMs(1_000);
        var partition = bench.Node(bench.Running).Partitions.Find("t", 0)!;
        bench.World.Node(bench.Running).Disks[0].Volume.Crowd(roomBytes);
        partition.Log.LogDir.Room.Measure();

        Assert.Equal((mustWrite, mustWrite), (CoordinatorTerm.MustWrite(partition), partition.TakesState()));
    }
}
