using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Repairs;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>The background scrub goes on where the last process has stopped.</summary>
public sealed class ScrubPositionTests
{
    private const string Segment = "orders-0/00000000000000000000.log";

    private static readonly TopicPartition Orders = new("orders", 0);
    private static readonly NodeId Only = new(1);

    /// <summary>A round takes about ten minutes, and a piece of it two.</summary>
    private readonly ClusterBench _bench =
        new(seed: 1, count: 1, settings: ["log.scrub.bytes.per.second=8000"]);

    public ScrubPositionTests()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic(Orders.Topic, 1, 1)], 5_000));
        for (var i = 0; i < 10; i++)
        {
            _bench.SendAll(Orders, 1, valueBytes: 500_000);
        }
    }

    private SimDisk Disk => _bench.World.Node(Only).Disks[0];

    private bool HasFoundDamage => _bench.Node(Only).Partitions.Find(Orders.Topic, 0)!.Log.Store.Segments
        .Any(static it => it.UnreadableAt is not null);

    [Fact]
    public void A_node_that_restarts_before_each_round_ends_still_reaches_the_last_records()
    {
        RunAndRestart(300_000);
        RunAndRestart(150_000);
        Disk.FlipBit(Segment, 850_000);

        _bench.World.RunForMs(Scrubber.FirstPauseMs + 300_000);

        Assert.True(HasFoundDamage);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_finished_round_is_repeated_after_a_restart_only_if_its_file_is_damaged(bool isDamaged)
    {
        RunAndRestart(900_000);
        Disk.FlipBit(Segment, 50_000);
        if (isDamaged)
        {
            Assert.NotNull(Disk.FlipBit(Scrubber.FileName, 200_000));
        }

        _bench.World.RunForMs(Scrubber.FirstPauseMs + 10_000);

        Assert.Equal(isDamaged, HasFoundDamage);
    }

    private void RunAndRestart(long scrubbingMs)
    {
        _bench.World.RunForMs(Scrubber.FirstPauseMs + scrubbingMs);
        _bench.Crash(Only, CrashKind.Process);
        _bench.World.Restart(Only);
        _bench.Until(() => _bench.IsReady);
    }
}
